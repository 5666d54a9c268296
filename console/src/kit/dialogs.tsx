// Modal dialogs. A dialog is open while it's rendered, and returns the focus when it's removed.

import type { ComponentChildren } from "preact";
import { useId, useLayoutEffect, useRef, useState } from "preact/hooks";
import { Button } from "./buttons.tsx";
import { TextField } from "./fields.tsx";
import { asSentence, visibleText } from "./formats.ts";
import { Name, Notice } from "./page.tsx";
import { toast } from "./toasts.tsx";

type DialogProps = {
  readonly title: ComponentChildren;
  readonly onClose: () => void;
  readonly isWide?: boolean;
  readonly children?: ComponentChildren;
};

/** Returns the ref for a `<dialog>`, which opens at once with the focus in its first field. */
export function useModal() {
  const ref = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => {
    const [dialog, opener] = [ref.current!, document.activeElement as HTMLElement | null];
    dialog.showModal();
    const fields = ":is(input, select, textarea):enabled";
    (dialog.querySelector<HTMLElement>("[autofocus]") ?? dialog.querySelector(fields))?.focus();
    return () => {
      dialog.close();
      (opener?.isConnected ? opener : document.querySelector("main"))?.focus();
    };
  }, []);
  return ref;
}

export function Dialog({ title, onClose, isWide, children }: DialogProps) {
  const id = useId();
  return (
    <dialog
      ref={useModal()}
      class={isWide ? "wide" : undefined}
      aria-labelledby={id}
      onCancel={onClose}
    >
      <header role="none">
        <h2 id={id}>{title}</h2>
        <Button kind="quiet" icon="close" label="Close" onClick={onClose} />
      </header>
      <div class="body stack">{children}</div>
    </dialog>
  );
}

/** Runs an action, one at a time, and keeps its error. `run` resolves to true on success. */
export function useAction() {
  const [state, setState] = useState<{ isRunning: boolean; error?: string }>({ isRunning: false });
  const run = async (action: () => Promise<unknown>): Promise<boolean> => {
    if (state.isRunning) return false;
    setState({ isRunning: true });
    try {
      await action();
      setState({ isRunning: false });
      return true;
    } catch (error) {
      setState({ isRunning: false, error: visibleText(asSentence((error as Error).message)) });
      return false;
    }
  };
  return { ...state, run };
}

type FormProps = DialogProps & {
  /** The submit button's text, such as "Create topic". */
  readonly action: string;
  /**
   * The dialog closes when it resolves, and shows the error when it rejects. An action with several
   * requests must stop once `closed` aborts, because the page may then show another cluster.
   */
  readonly onSubmit: (closed: AbortSignal) => Promise<unknown>;
  readonly canSubmit?: boolean;
  readonly isDangerous?: boolean;
};

export function FormDialog(props: FormProps) {
  const { action, onSubmit, onClose, canSubmit = true, isDangerous } = props;
  const { run, isRunning, error } = useAction();
  const [closing] = useState(() => new AbortController());
  useLayoutEffect(() => () => closing.abort(), []);
  const closed = closing.signal;
  const act = () =>
    onSubmit(closed).catch((failure: Error) => {
      if (closed.aborted) toast(asSentence(failure.message), "bad");
      throw failure;
    });
  const submit = (event: Event): void => {
    event.preventDefault();
    if (canSubmit) void run(act).then((isDone) => isDone && !closed.aborted && onClose());
  };
  return (
    <Dialog {...props}>
      <form class="stack" onSubmit={submit} aria-busy={isRunning}>
        {props.children}
        {error && <Notice tone="bad">{error}</Notice>}
        <div class="row buttons">
          <Button onClick={onClose}>Cancel</Button>
          <Button
            type="submit"
            writes
            kind={isDangerous ? "danger" : "primary"}
            disabled={!canSubmit}
          >
            {action}
            {isRunning && "…"}
          </Button>
        </div>
      </form>
    </Dialog>
  );
}

/** Asks the user to type `name`. `children` say exactly what will happen. */
export function ConfirmDialog(props: Omit<FormProps, "isDangerous"> & { readonly name: string }) {
  const [typed, setTyped] = useState("");
  const isConfirmed = typed === props.name || typed === visibleText(props.name);
  return (
    <FormDialog {...props} isDangerous canSubmit={isConfirmed && props.canSubmit !== false}>
      {props.children}
      <TextField
        label="Type the name to confirm"
        hint={<Name>{props.name}</Name>}
        isCode
        value={typed}
        onChange={setTyped}
      />
    </FormDialog>
  );
}
