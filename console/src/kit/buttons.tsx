// Buttons, and links that look like them.

import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { whyReadOnly } from "../api/session.ts";
import { asSentence } from "./formats.ts";
import type { IconName } from "./icon.tsx";
import { Icon } from "./icon.tsx";
import { announce, toast } from "./toasts.tsx";

export type ButtonProps = {
  readonly children?: ComponentChildren;
  readonly kind?: "primary" | "danger" | "quiet" | undefined;
  readonly icon?: IconName;
  /** The accessible name, if the text is missing or doesn't say enough. */
  readonly label?: string;
  /** For table rows and panel bars. */
  readonly isCompact?: boolean;
  /** Disables the button on a read-only cluster, and while the page shows the past. */
  readonly writes?: boolean;
  readonly disabled?: boolean;
  readonly isPressed?: boolean;
  readonly type?: "submit";
  /** Makes it a link. */
  readonly href?: string;
  /** If it returns a promise, further clicks are ignored until then, and a failure is a toast. */
  readonly onClick?: () => unknown;
};

export function Button(props: ButtonProps) {
  const { kind, icon, label, children, href } = props;
  const [isBusy, setBusy] = useState(false);
  const reason = props.writes === true ? whyReadOnly.value : undefined;
  const disabled = props.disabled === true || reason !== undefined;
  const classes = ["button", kind, props.isCompact && "compact", !children && "square"];
  const shared = { class: classes.filter(Boolean).join(" "), "aria-label": label };
  const content = [icon && <Icon name={icon} />, children];
  if (href !== undefined && !disabled)
    return (
      <a {...shared} href={href}>
        {content}
      </a>
    );
  const click = (): void => {
    const result = isBusy ? undefined : props.onClick?.();
    if (!(result instanceof Promise)) return;
    setBusy(true);
    result
      .catch((error: unknown) => toast(asSentence((error as Error).message), "bad"))
      .finally(() => setBusy(false));
  };
  return (
    <button
      {...shared}
      type={props.type ?? "button"}
      title={reason ?? (children ? undefined : label)}
      disabled={disabled}
      aria-disabled={isBusy || undefined}
      aria-pressed={props.isPressed}
      onClick={click}
    >
      {content}
    </button>
  );
}

async function copy(text: string): Promise<void> {
  if (isSecureContext) return navigator.clipboard.writeText(text);
  // Pages on plain HTTP have no clipboard API.
  const write = (event: ClipboardEvent): void => {
    event.clipboardData!.setData("text/plain", text);
    event.preventDefault();
  };
  document.addEventListener("copy", write, { once: true });
  document.execCommand("copy");
}

type CopyProps = Pick<ButtonProps, "children" | "label"> & {
  readonly text: string | (() => string | Promise<string>);
};

export function CopyButton({ text, label = "Copy", children }: CopyProps) {
  const [isCopied, setCopied] = useState(false);
  const click = async (): Promise<void> => {
    await copy(typeof text === "string" ? text : await text());
    announce("Copied");
    setCopied(true);
    setTimeout(() => setCopied(false), 1_500);
  };
  const look = children ? {} : ({ kind: "quiet", label } as const);
  return (
    <Button {...look} isCompact icon={isCopied ? "check" : "copy"} onClick={click}>
      {children}
    </Button>
  );
}

/** A shell command to copy. */
export function Command({ children }: { readonly children: string }) {
  return (
    <span class="command">
      <code>{children}</code>
      <CopyButton text={children} label="Copy the command" />
    </span>
  );
}

/** Saves data as a file. */
export function download(fileName: string, parts: readonly BlobPart[]): void {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob([...parts], { type: "application/octet-stream" }));
  link.download = fileName;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}
