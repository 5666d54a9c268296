// The parts that pages are made of, from the header down.

import type { ComponentChildren } from "preact";
import { useId } from "preact/hooks";
import { visibleText } from "./formats.ts";
import { Icon } from "./icon.tsx";

export type Tone = "ok" | "info" | "warn" | "bad";
type Parent = { readonly children?: ComponentChildren };
type Toned = { readonly tone?: Tone | undefined };

/** A name or other text that users chose. It can't reorder or hide the text around it. */
export function Name({ children }: { readonly children: string }) {
  return <bdi class="mono">{visibleText(children)}</bdi>;
}

/** `children` are the tags beside the title. */
export function PageHeader(
  props: Parent & { readonly title: ComponentChildren; readonly actions?: ComponentChildren },
) {
  return (
    <div class="head">
      <h1>{props.title}</h1>
      {props.children}
      {props.actions && <div class="actions row">{props.actions}</div>}
    </div>
  );
}

const toneNames = { ok: "OK", info: "Note", warn: "Warning", bad: "Problem" };

/** The sentence that opens a page. Without `children`, it reserves its space. */
export function Summary(props: Parent & Toned & { readonly detail?: ComponentChildren }) {
  const { tone = "info", children, detail } = props;
  if (!children) return <div class="summary" />;
  return (
    <section class="summary" data-tone={tone} aria-label="Summary">
      <Icon name={tone} />
      <span class="unseen">{toneNames[tone]}: </span>
      <div>
        <p>
          <strong>{children}</strong>
        </p>
        {detail && <div class="dim prose">{detail}</div>}
      </div>
    </section>
  );
}

/** A line about something that's missing, hidden or wrong. */
export function Notice({ tone = "info", children }: Parent & Toned) {
  return (
    <div class="notice prose" data-tone={tone} role={tone === "bad" ? "alert" : undefined}>
      <Icon name={tone} />
      <div>{children}</div>
    </div>
  );
}

export function Facts({ children }: Parent) {
  return <dl class="facts">{children}</dl>;
}

type FactProps = Parent & {
  readonly label: string;
  readonly value: ComponentChildren;
  readonly unit?: string | undefined;
};

/** `children` go below the value: a sparkline or a remark. */
export function Fact({ label, value, unit, children }: FactProps) {
  return (
    <div class="fact">
      <dt class="dim small">{label}</dt>
      <dd class="value">
        {value} {unit && <small>{unit}</small>}
      </dd>
      {children && <dd class="dim small">{children}</dd>}
    </div>
  );
}

type PanelProps = Parent & {
  readonly title: ComponentChildren;
  readonly note?: ComponentChildren;
  readonly actions?: ComponentChildren;
};

/** Its content has no padding. Wrap text in `<div class="padded">`. */
export function Panel({ title, note, actions, children }: PanelProps) {
  const id = useId();
  return (
    <section class="panel" aria-labelledby={id}>
      <div class="bar">
        <h2 id={id}>{title}</h2>
        <span class="dim small spacer">{note}</span>
        {actions}
      </div>
      {children}
    </section>
  );
}

/** Labels and values. Leaves out the entries whose value is undefined. */
export function Properties({ of }: { readonly of: Readonly<Record<string, ComponentChildren>> }) {
  const entries = Object.entries(of).filter(([, value]) => value !== undefined);
  return (
    <dl class="properties">
      {entries.map(([label, value]) => (
        <>
          <dt>{label}</dt>
          <dd>{value}</dd>
        </>
      ))}
    </dl>
  );
}

export function Tag({ tone, title, children }: Parent & Toned & { readonly title?: string }) {
  return (
    <span class="tag" data-tone={tone === "info" ? undefined : tone} title={title}>
      {children}
    </span>
  );
}

export type Tab = { readonly title: string; readonly href: string; readonly isCurrent: boolean };

/** Tabs are links, because each has an address. */
export function Tabs({ label, tabs }: { readonly label: string; readonly tabs: readonly Tab[] }) {
  return (
    <nav class="tabs" aria-label={label}>
      {tabs.map(({ title, href, isCurrent }) => (
        <a key={title} href={href} aria-current={isCurrent ? "page" : undefined}>
          {title}
        </a>
      ))}
    </nav>
  );
}

export function Progress(props: {
  readonly label: string;
  readonly value: number;
  readonly max: number;
}) {
  return <progress aria-label={props.label} value={props.value} max={props.max || 1} />;
}
