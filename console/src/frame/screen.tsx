// Loads a screen's code on first use, and contains the screen's errors.

import type { ComponentChildren, ComponentType } from "preact";
import { useErrorBoundary, useLayoutEffect, useState } from "preact/hooks";
import { moment, setMoment } from "../address/location.ts";
import { outage } from "../api/outage.ts";
import { Button, Empty, Loading, Notice, PageHeader, Time } from "../kit/index.ts";
import type { Match } from "./routes.ts";

type Loader<Props> = () => Promise<ComponentType<Props>>;

const loaded = new Map<unknown, unknown>();

const reloadButton = <Button onClick={() => location.reload()}>Reload the page</Button>;

export function Lazy<Props extends object>(props: {
  load: Loader<Props>;
  props: Props;
  isQuiet?: boolean;
}) {
  const { load, isQuiet = false } = props;
  const [result, setResult] = useState<{ hasFailed: boolean }>({ hasFailed: false });
  const isAway = outage.value !== undefined;
  useLayoutEffect(() => {
    if (loaded.has(load)) return;
    // Browsers remember a failed import, so only a new page can load it after an outage.
    if (result.hasFailed && !isAway && !isQuiet) location.reload();
    load()
      .then((component) => loaded.set(load, component))
      .then(
        () => setResult({ hasFailed: false }),
        () => setResult({ hasFailed: true }),
      );
  }, [load, isAway]);
  const Component = loaded.get(load) as ComponentType<Props> | undefined;
  if (Component !== undefined) return <Component {...props.props} />;
  if (isQuiet) return null;
  if (!result.hasFailed) return <Loading />;
  return (
    <>
      <PageHeader title="Not loaded" />
      <Empty icon="warn" title="Can't load this screen" action={reloadButton}>
        The console's server is unavailable, or it has been upgraded.
      </Empty>
    </>
  );
}

export function Boundary({ children }: { readonly children: ComponentChildren }) {
  const [error] = useErrorBoundary(reportError) as [Error | undefined, unknown];
  if (error === undefined) return <>{children}</>;
  return (
    <Empty icon="bad" title="The console failed to show this" action={reloadButton}>
      This is a bug in the console, and your cluster isn't affected. {String(error)}
    </Empty>
  );
}

export function Screen({ route, name, tab }: Match) {
  const atMs = moment.value;
  if (atMs !== null && route.past)
    return <Lazy key="past" load={route.past} props={{ name, tab, atMs }} />;
  return (
    <>
      {atMs !== null && route.past === undefined && (
        <Notice>
          <div class="row">
            <span class="spacer">
              This screen shows the present, not <Time ms={atMs} />. Changes are disabled while a
              moment is picked.
            </span>
            <Button isCompact onClick={() => setMoment(null)}>
              Return to the present
            </Button>
          </div>
        </Notice>
      )}
      <Lazy load={route.screen} props={{ name, tab }} />
    </>
  );
}
