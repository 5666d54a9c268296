// The states of a screen other than "here's the data": empty, loading, unavailable, no permission.

import type { ComponentChildren } from "preact";
import type { ApiFailure } from "../api/client.ts";
import type { Query } from "../api/queries.ts";
import { outage } from "../api/outage.ts";
import { asSentence, visibleText } from "./formats.ts";
import type { IconName } from "./icon.tsx";
import { Icon } from "./icon.tsx";
import { Notice } from "./page.tsx";
import { Time } from "./time.tsx";

/** Apache Kafka explains some denials with a dump of the whole request. */
const REASON_LENGTH_MAX = 200;

type EmptyProps = {
  readonly title: ComponentChildren;
  readonly children?: ComponentChildren;
  /** The way out: a button, or a `Command`. */
  readonly action?: ComponentChildren;
  readonly icon?: IconName;
};

export function Empty({ title, children, action, icon = "empty" }: EmptyProps) {
  return (
    <div class="state">
      <Icon name={icon} />
      <p>
        <strong>{title}</strong>
      </p>
      {children && <p class="dim">{children}</p>}
      {action && <div class="row">{action}</div>}
    </div>
  );
}

/** Stays blank for the first 200 ms. */
export function Loading() {
  return (
    <div class="state" aria-busy="true">
      <p class="loading">Loading…</p>
    </div>
  );
}

type Subject = {
  /** The data's name within a sentence, such as "the topics". */
  readonly what: string;
  /** The permission that the data needs, such as "Describe on the cluster". */
  readonly needs?: string | undefined;
};

export function Failure({
  error,
  sinceMs,
  what,
  needs,
}: Subject & { readonly error: ApiFailure; readonly sinceMs?: number | undefined }) {
  const reason = visibleText(asSentence(error.message));
  if (error.status === 403) {
    return (
      <Empty icon="lock" title={`You don't have permission to see ${what}`}>
        {(needs === undefined || reason.length <= REASON_LENGTH_MAX) && reason}{" "}
        {needs && `Ask an administrator for ${needs}.`}
      </Empty>
    );
  }
  if (error.status === 404)
    return (
      <Empty icon="search" title={`Can't find ${what}`}>
        {reason}
      </Empty>
    );
  return (
    <Empty icon="warn" title={`Can't load ${what}`}>
      {reason}{" "}
      {error.isTemporary && sinceMs !== undefined && (
        <>
          Retrying since <Time ms={sinceMs} />.
        </>
      )}
    </Empty>
  );
}

/** Says that the data on the page is old, unless the frame's banner already does. */
export function Outdated({ query, what }: Subject & { readonly query: Query<unknown> }) {
  if (query.error === undefined || query.data === undefined || outage.value !== undefined)
    return null;
  return (
    <Notice tone="warn">
      Can't refresh {what} since <Time ms={query.failingSinceMs} />:{" "}
      {visibleText(query.error.message)}.{query.error.isTemporary && " Retrying."}
    </Notice>
  );
}

/** Renders `children` with a query's data, or the state that the query is in. */
export function Loaded<Data>(
  props: Subject & {
    readonly query: Query<Data>;
    readonly children: (data: Data) => ComponentChildren;
  },
) {
  const { query, what, needs } = props;
  const { data, error, failingSinceMs } = query;
  if (data === undefined) {
    return error ? <Failure {...{ error, what, needs }} sinceMs={failingSinceMs} /> : <Loading />;
  }
  return (
    <>
      <Outdated query={query} what={what} />
      {props.children(data)}
    </>
  );
}
