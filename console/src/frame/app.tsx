// The frame around every screen. Decides from the address and the session what the page shows.

import "./frame.css";
import { useLayoutEffect, useRef } from "preact/hooks";
import { clusterHref, clusterName, href, navigate, segments } from "../address/location.ts";
import { useChangeNotices } from "../api/changes.ts";
import type { Session, SessionCluster } from "../api/operations.ts";
import { outage, useOutageWatch } from "../api/outage.ts";
import { currentCluster, session, sessionFailure, wantsSignIn } from "../api/session.ts";
import {
  asSentence,
  Button,
  Empty,
  Failure,
  Loading,
  Notice,
  PageHeader,
  refreshQueries,
  Time,
  visibleText,
  announce,
} from "../kit/index.ts";
import { Toasts } from "../kit/toasts.tsx";
import { Navigation } from "./navigation.tsx";
import type { Match } from "./routes.ts";
import { matchRoute } from "./routes.ts";
import { Boundary, Lazy, Screen } from "./screen.tsx";
import { Search } from "./search.tsx";
import { isSearchOpen, onShortcut } from "./shortcuts.ts";
import { TopBar } from "./top-bar.tsx";

type Props = { readonly cluster: SessionCluster };

const loadSignIn = async () => (await import("../screens/login/sign-in.tsx")).SignIn;
const loadTimeline = async () => (await import("../timeline/timeline.tsx")).Timeline;

function onSignedIn(next: Session): void {
  // Streams that were opened anonymously would stay anonymous.
  if (wantsSignIn.value) return location.reload();
  refreshQueries();
  session.value = next;
  document.querySelector("main")!.focus();
}

function OutageBanner() {
  useOutageWatch();
  useChangeNotices();
  const { sinceMs, failure } = outage.value ?? {};
  return (
    <div class="banner" role="status" aria-label="Connection">
      {failure && (
        <Notice tone="warn">
          <strong>
            {failure.status === 0
              ? "No connection to the console's server"
              : "The cluster is unavailable"}{" "}
            since <Time ms={sinceMs} />.
          </strong>{" "}
          You're seeing the last known state. The page reconnects by itself.
        </Notice>
      )}
    </div>
  );
}

function NotFound({ children, home }: { readonly children: string; readonly home: string }) {
  return (
    <>
      <PageHeader title="Not found" />
      <Empty
        icon="search"
        title={children}
        action={<Button href={home}>Go to the overview</Button>}
      />
    </>
  );
}

function Content({ cluster, match }: Props & { readonly match: Match | undefined }) {
  if (match?.route.needsNoLogin) return <Screen {...match} />;
  if (!cluster.is_reachable) {
    return (
      <>
        <PageHeader title={cluster.name} />
        <Empty icon="warn" title="Can't reach this cluster">
          {visibleText(asSentence(cluster.problem ?? ""))} The page connects as soon as the cluster
          responds.
        </Empty>
      </>
    );
  }
  if (!cluster.is_signed_in || wantsSignIn.value)
    return <Lazy load={loadSignIn} props={{ cluster, onSignedIn }} />;
  if (match === undefined)
    return <NotFound home={href([])}>There's no screen at this address</NotFound>;
  if (match.route.isOn?.(cluster) === false) {
    return (
      <NotFound
        home={href([])}
      >{`This cluster has no ${match.route.title.toLowerCase()}`}</NotFound>
    );
  }
  return <Screen {...match} />;
}

/** Sets the title. After a navigation, moves the focus to the new screen and announces it. */
function usePageChange(page: string, title: string): void {
  const first = useRef(true);
  useLayoutEffect(() => void (document.title = title), [title]);
  useLayoutEffect(() => {
    if (!first.current) {
      document.querySelector("main")!.focus({ preventScroll: true });
      announce(title);
      wantsSignIn.value = false;
    }
    first.current = false;
  }, [page]);
}

function Frame({ cluster }: Props) {
  const match = matchRoute(segments.value);
  const page = JSON.stringify([cluster.name, match?.route.path, match?.name]);
  const title = [match?.name, match?.route.title ?? "Not found", cluster.name].filter(Boolean);
  usePageChange(page, visibleText(title.join(" · ")));
  useLayoutEffect(() => {
    addEventListener("keydown", onShortcut);
    return () => removeEventListener("keydown", onShortcut);
  }, []);
  const skip = (event: Event): void => {
    event.preventDefault();
    document.querySelector("main")!.focus();
  };
  return (
    <div class="app">
      <a class="skip button" href={`${location.pathname}#main`} onClick={skip}>
        Skip to content
      </a>
      <Navigation cluster={cluster} />
      <div class="page">
        <TopBar cluster={cluster} />
        {cluster.is_signed_in && <OutageBanner key={cluster.name} />}
        <main id="main" tabIndex={-1}>
          {cluster.is_signed_in && cluster.notice !== null && (
            <p class="dim small cluster-notice">{cluster.notice}</p>
          )}
          <Boundary key={page}>
            <Content cluster={cluster} match={match} />
          </Boundary>
        </main>
        {cluster.is_signed_in && cluster.is_gofka && (
          <footer class="foot" key={cluster.name}>
            <Boundary>
              <Lazy load={loadTimeline} props={{}} isQuiet />
            </Boundary>
          </footer>
        )}
      </div>
      {cluster.is_signed_in && isSearchOpen.value && <Search cluster={cluster} />}
      <Toasts />
    </div>
  );
}

/** An address without a cluster, such as `/console/topics`, leads to the first cluster. */
function WithoutCluster({ first }: { readonly first: string }) {
  const path = clusterName.value === "" ? [] : [clusterName.value, ...segments.value];
  const isScreen = matchRoute(path) !== undefined;
  useLayoutEffect(() => {
    if (isScreen)
      navigate(clusterHref(first, path) + location.search + location.hash, { replaces: true });
  });
  if (isScreen) return null;
  return (
    <main>
      <NotFound
        home={clusterHref(first)}
      >{`There's no cluster named "${visibleText(clusterName.value)}"`}</NotFound>
    </main>
  );
}

export function App() {
  if (currentCluster.value !== undefined) return <Frame cluster={currentCluster.value} />;
  if (session.value !== undefined)
    return <WithoutCluster first={session.value.clusters[0]!.name} />;
  // The screen's code loads while the session does. `Lazy` reports a failure.
  matchRoute(segments.value)
    ?.route.screen()
    .catch(() => {});
  const error = sessionFailure.value;
  return <main>{error ? <Failure error={error} what="the console" /> : <Loading />}</main>;
}
