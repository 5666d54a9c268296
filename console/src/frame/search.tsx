// The search over everything: screens, commands, and the cluster's topics, groups and users.

import { useLayoutEffect, useState } from "preact/hooks";
import { segments } from "../address/location.ts";
import type { SearchResult, SessionCluster } from "../api/operations.ts";
import { useModal } from "../kit/dialogs.tsx";
import {
  asSentence,
  canWrite,
  href,
  Icon,
  moment,
  navigate,
  setMoment,
  useQuery,
  visibleText,
} from "../kit/index.ts";
import { theme, timeZone } from "../kit/preferences.ts";
import { listedRoutes, matchRoute } from "./routes.ts";
import { isSearchOpen } from "./shortcuts.ts";

type Option = {
  readonly kind: string;
  readonly title: string;
  readonly detail?: string;
  readonly run: () => void;
};

const goTo = (to: string) => (): void => navigate(to);

function resultOption({ type, name, detail }: SearchResult): Option {
  const isInList = type === "user" || type === "transaction";
  const to = isInList ? href([`${type}s`], { search: name }) : href([`${type}s`, name]);
  return { kind: type, title: name, detail, run: goTo(to) };
}

/** The topic that the page is about. */
function currentTopic(): string | undefined {
  return segments.value[0] === "topics" ? matchRoute(segments.value)?.name || undefined : undefined;
}

function commands(): readonly Option[] {
  const topic = currentTopic();
  const all: readonly (readonly [isOffered: boolean, title: string, run: () => void])[] = [
    [
      topic !== undefined && canWrite.value,
      `Produce to ${topic!}`,
      () => navigate(href(["topics", topic!, "produce"])),
    ],
    [
      topic !== undefined,
      `Live tail of ${topic!}`,
      () => navigate(href(["topics", topic!], { from: "live", at: null })),
    ],
    [moment.value !== null, "Return to the present", () => setMoment(null)],
    [theme.value !== "dark", "Use the dark theme", () => (theme.value = "dark")],
    [theme.value !== "light", "Use the light theme", () => (theme.value = "light")],
    [theme.value !== "system", "Use the system's theme", () => (theme.value = "system")],
    [timeZone.value !== "utc", "Show times in UTC", () => (timeZone.value = "utc")],
    [timeZone.value !== "local", "Show local times", () => (timeZone.value = "local")],
  ];
  return all
    .filter(([isOffered]) => isOffered)
    .map(([, title, run]) => ({ kind: "command", title, run }));
}

function optionsFor(
  text: string,
  cluster: SessionCluster,
  results: readonly SearchResult[],
): readonly Option[] {
  const needle = text.toLowerCase();
  const matches = ({ title }: Option): boolean => title.toLowerCase().includes(needle);
  const screens = listedRoutes(cluster).map(({ path, title }) => ({
    ...{ kind: "screen", title },
    run: goTo(href(path ? [path] : [])),
  }));
  const options = [
    ...screens.filter(matches),
    ...results.map(resultOption),
    ...commands().filter(matches),
  ];
  const topic = currentTopic();
  if (topic === undefined || text === "") return options;
  const run = goTo(href(["topics", topic], { filter: JSON.stringify(text), at: null }));
  return [...options, { kind: "messages", title: `Search ${topic} for "${text}"`, run }];
}

function useOptions(text: string, cluster: SessionCluster) {
  const parameters = text === "" || !cluster.is_signed_in ? null : { q: text, limit: 6 };
  const { data, error } = useQuery("search", parameters, {
    everyMs: Infinity,
    keepsPrevious: true,
  });
  // Results for an earlier text stay while they still match, so Enter can't open a wrong one.
  const results = (data?.data ?? []).filter(({ name, detail }) =>
    `${name} ${detail}`.toLowerCase().includes(text.toLowerCase()),
  );
  const notes = error ? [error.message] : (data?.notices ?? []).map(({ message }) => message);
  return { options: optionsFor(text, cluster, results), notes };
}

export function Search({ cluster }: { readonly cluster: SessionCluster }) {
  const ref = useModal();
  const [text, setText] = useState("");
  const [wanted, setActive] = useState(0);
  const { options, notes } = useOptions(text.trim(), cluster);
  const active = Math.min(wanted, options.length - 1);
  const close = (): void => void (isSearchOpen.value = false);
  const choose = (option: Option): void => {
    ref.current!.close();
    close();
    option.run();
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const step = { ArrowDown: 1, ArrowUp: options.length - 1 }[event.key];
    if (options.length === 0 || event.isComposing || (step === undefined && event.key !== "Enter"))
      return;
    event.preventDefault();
    if (step === undefined) choose(options[active]!);
    else setActive((active + step) % options.length);
  };
  useLayoutEffect(() => {
    ref.current!.querySelector("[aria-selected=true]")?.scrollIntoView({ block: "nearest" });
  }, [active]);
  return (
    <dialog
      ref={ref}
      class="search"
      aria-label="Search"
      onCancel={close}
      onClick={(event) => event.target === ref.current && close()}
    >
      <div class="search-field">
        <Icon name="search" />
        <input
          {...{ role: "combobox", type: "text", maxLength: 200, spellcheck: false, value: text }}
          aria-label="Search"
          aria-expanded={options.length > 0}
          aria-controls="search-options"
          aria-activedescendant={active >= 0 ? `search-option-${active}` : undefined}
          placeholder="Find a topic, group, user, screen or command"
          onInput={(event) => {
            setText(event.currentTarget.value);
            setActive(0);
          }}
          onKeyDown={onKeyDown}
        />
        <kbd>esc</kbd>
      </div>
      <Options {...{ options, active, choose, setActive }} />
      <p class="dim small" role="status">
        {options.length === 0 && "Nothing found. "}
        {visibleText(notes.map(asSentence).join(" "))}
      </p>
    </dialog>
  );
}

type OptionsProps = {
  readonly options: readonly Option[];
  readonly active: number;
  readonly choose: (option: Option) => void;
  readonly setActive: (index: number) => void;
};

function Options({ options, active, choose, setActive }: OptionsProps) {
  return (
    <div id="search-options" role="listbox" aria-label="Results" hidden={options.length === 0}>
      {options.map((option, index) => (
        <div
          role="option"
          id={`search-option-${index}`}
          aria-selected={index === active}
          onPointerMove={() => setActive(index)}
          onClick={() => choose(option)}
        >
          <bdi class="clip">{visibleText(option.title)}</bdi>{" "}
          <span class="dim small clip spacer">{visibleText(option.detail ?? "")}</span>{" "}
          <span class="dim small">{option.kind}</span>
        </div>
      ))}
    </div>
  );
}
