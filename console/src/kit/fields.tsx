// Form fields. Each has a label, and ties its hint and its error to the control.

import type { ComponentChildren, Ref } from "preact";
import { useId } from "preact/hooks";

type FieldProps<Value> = {
  readonly label: string;
  readonly value: Value;
  readonly onChange: (value: Value) => void;
  readonly hint?: ComponentChildren;
  readonly error?: string | undefined;
  /** Keeps the label for screen readers only. */
  readonly hidesLabel?: boolean;
  readonly disabled?: boolean;
  readonly required?: boolean;
  readonly autofocus?: boolean;
};

function useField<Value>(props: FieldProps<Value>) {
  const { label, hint, error, hidesLabel, disabled, required, autofocus } = props;
  const id = useId();
  const attributes = {
    id,
    disabled,
    required,
    autofocus,
    "aria-invalid": error === undefined ? undefined : true,
    "aria-describedby": error || hint ? `${id}-note` : undefined,
  };
  const wrap = (control: ComponentChildren) => (
    <div class="field">
      <label for={id} class={hidesLabel ? "unseen" : undefined}>
        {label}
      </label>
      {control}
      {error && (
        <p id={`${id}-note`} class="small bad" role="alert">
          {error}
        </p>
      )}
      {!error && hint && (
        <p id={`${id}-note`} class="small dim">
          {hint}
        </p>
      )}
    </div>
  );
  return { attributes, wrap };
}

type TextProps = FieldProps<string> & {
  readonly type?: "text" | "password" | "number" | "search" | "datetime-local";
  /** Makes it a text area. */
  readonly rows?: number;
  readonly isCode?: boolean;
  readonly placeholder?: string;
  readonly autocomplete?: string;
  readonly min?: number;
  readonly max?: number;
  readonly suggestions?: readonly string[];
  readonly inputRef?: Ref<HTMLInputElement>;
};

export function TextField(props: TextProps) {
  const { type = "text", rows, value, min, max, suggestions, autocomplete = "off" } = props;
  const { attributes, wrap } = useField(props);
  const shared = {
    ...attributes,
    value,
    autocomplete,
    class: props.isCode ? "mono" : undefined,
    placeholder: props.placeholder,
    spellcheck: false,
    autocapitalize: "off" as const,
    onInput: (event: Event) => props.onChange((event.target as HTMLInputElement).value),
  };
  if (rows !== undefined) return wrap(<textarea {...shared} rows={rows} />);
  const list = suggestions && `${attributes.id}-list`;
  const step = type === "datetime-local" ? 1 : undefined;
  const own = { type: type as "text", min, max, step, list };
  return wrap(
    <>
      <input {...shared} {...own} ref={props.inputRef ?? null} />
      {suggestions && (
        <datalist id={list}>
          {suggestions.map((each) => (
            <option key={each} value={each} />
          ))}
        </datalist>
      )}
    </>,
  );
}

/** Values, or pairs of value and title. */
type Options<Value> = readonly (Value | readonly [value: Value, title: string])[];

function pairsOf<Value extends string>(options: Options<Value>): (readonly [Value, string])[] {
  return options.map((option) => (typeof option === "string" ? [option, option] : option));
}

export function SelectField<Value extends string>(
  props: FieldProps<Value> & { readonly options: Options<NoInfer<Value>> },
) {
  const { attributes, wrap } = useField(props);
  return wrap(
    <select
      {...attributes}
      value={props.value}
      onChange={(event) => props.onChange(event.currentTarget.value as Value)}
    >
      {pairsOf(props.options).map(([value, title]) => (
        <option key={value} value={value}>
          {title}
        </option>
      ))}
    </select>,
  );
}

export function Checkbox(
  props: Pick<FieldProps<boolean>, "label" | "value" | "onChange" | "disabled">,
) {
  return (
    <label class="check">
      <input
        type="checkbox"
        checked={props.value}
        disabled={props.disabled}
        onChange={(event) => props.onChange(event.currentTarget.checked)}
      />
      {props.label}
    </label>
  );
}

/** A row of toggle buttons, for two to five short options. */
export function Choices<Value extends string>(
  props: Pick<FieldProps<Value>, "label" | "value" | "onChange"> & {
    readonly options: Options<NoInfer<Value>>;
  },
) {
  return (
    <div class="choices" role="group" aria-label={props.label}>
      {pairsOf(props.options).map(([value, title]) => (
        <button
          key={value}
          type="button"
          aria-pressed={value === props.value}
          onClick={() => props.onChange(value)}
        >
          {title}
        </button>
      ))}
    </div>
  );
}
