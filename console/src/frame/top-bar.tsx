// The bar above every screen: the cluster, the search, the user and their preferences.

import { useId } from "preact/hooks";
import { clusterHref, navigate, segments } from "../address/location.ts";
import type { SessionCluster } from "../api/operations.ts";
import { wantsSignIn } from "../api/session.ts";
import { call, Button, Choices, Icon, Name, SelectField, session, Tag } from "../kit/index.ts";
import { theme, timeZone } from "../kit/preferences.ts";
import { isSearchOpen } from "./shortcuts.ts";

type Props = { readonly cluster: SessionCluster };

/** `UTC+5:30`. */
function localZone(): string {
  const minutes = -new Date().getTimezoneOffset();
  const [hours, rest] = [Math.floor(Math.abs(minutes) / 60), Math.abs(minutes) % 60];
  return `UTC${minutes < 0 ? "-" : "+"}${hours}${rest === 0 ? "" : `:${rest}`}`;
}

function ClusterChoice({ cluster }: Props) {
  const { clusters } = session.value!;
  if (clusters.length === 1) return <b class="clip">{cluster.name}</b>;
  return (
    <SelectField
      label="Cluster"
      hidesLabel
      value={cluster.name}
      options={clusters.map(
        ({ name, is_reachable }) => [name, is_reachable ? name : `${name} (unreachable)`] as const,
      )}
      onChange={(name) => navigate(clusterHref(name, segments.value.slice(0, 1)))}
    />
  );
}

async function signOut({ name }: SessionCluster): Promise<void> {
  await call("signOut", { cluster: name });
  // A new page keeps nothing that the user was allowed to see.
  location.reload();
}

function Preferences() {
  const id = useId();
  return (
    <>
      <button
        type="button"
        class="button quiet square"
        aria-label="Preferences"
        title="Preferences"
        popovertarget={id}
      >
        <Icon name="settings" />
      </button>
      <div id={id} popover="auto" class="menu">
        <div class="stack">
          <div class="field">
            <span class="dim small">Theme</span>
            <Choices
              label="Theme"
              value={theme.value}
              options={[
                ["system", "System"],
                ["light", "Light"],
                ["dark", "Dark"],
              ]}
              onChange={(value) => (theme.value = value)}
            />
          </div>
          <div class="field">
            <span class="dim small">Times</span>
            <Choices
              label="Times"
              value={timeZone.value}
              options={[
                ["local", "Local time"],
                ["utc", "UTC"],
              ]}
              onChange={(value) => (timeZone.value = value)}
            />
          </div>
        </div>
      </div>
    </>
  );
}

export function TopBar({ cluster }: Props) {
  return (
    <header class="top">
      <ClusterChoice cluster={cluster} />
      {cluster.is_read_only && <Tag>Read-only</Tag>}
      {cluster.is_signed_in && (
        <button
          type="button"
          class="find"
          aria-keyshortcuts="/ Control+K"
          onClick={() => (isSearchOpen.value = true)}
        >
          <Icon name="search" />
          <span class="clip">Search</span>
          <kbd aria-hidden="true">/</kbd>
        </button>
      )}
      <span class="spacer" />
      <span class="dim small zone">
        {timeZone.value === "utc" ? "Times in UTC" : `Local time (${localZone()})`}
      </span>
      {cluster.principal !== null && cluster.principal !== "User:ANONYMOUS" && (
        <span class="dim clip hide-small">
          <Name>{cluster.principal}</Name>
        </span>
      )}
      {cluster.can_sign_out && (
        <Button kind="quiet" onClick={() => signOut(cluster)}>
          Sign out
        </Button>
      )}
      {cluster.principal === "User:ANONYMOUS" &&
        cluster.logins.some((kind) => kind === "password" || kind === "token") && (
          <Button
            kind="quiet"
            isPressed={wantsSignIn.value}
            onClick={() => void (wantsSignIn.value = !wantsSignIn.value)}
          >
            Sign in
          </Button>
        )}
      <Preferences />
    </header>
  );
}
