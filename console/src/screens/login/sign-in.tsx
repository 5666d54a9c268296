// The sign-in form. It takes the place of a screen, so the address stays the same.

import "./sign-in.css";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Session, SessionCluster } from "../../api/operations.ts";
import { wasSignedIn } from "../../api/session.ts";
import {
  apiUrl,
  Button,
  call,
  Choices,
  Icon,
  Name,
  Notice,
  TextField,
  useAction,
} from "../../kit/index.ts";

type Props = {
  readonly cluster: SessionCluster;
  readonly onSignedIn: (session: Session) => void;
};

const titles = { password: "Password", token: "Token" };
type Method = keyof typeof titles;

/** The server redirects to one of these fragments when a sign-in through an address fails. */
const failures: Readonly<Record<string, string>> = {
  "#sign-in-failed=link":
    "That address is out of date. Use the one that gofka console printed when it last started.",
  "#sign-in-failed=attempt": "That sign-in took too long, or began in another tab. Try again.",
  "#sign-in-failed=provider":
    "Your identity provider didn't complete the sign-in. The console's log says why.",
  "#sign-in-failed=cluster":
    "Your identity provider signed you in, but the cluster didn't accept its token.",
};

function openIdUrl({ name }: SessionCluster): string {
  const page = location.pathname.slice(new URL(document.baseURI).pathname.length) + location.search;
  return apiUrl(`/login/openid?${new URLSearchParams({ cluster: name, page })}`);
}

function CredentialsForm({ cluster, onSignedIn, method }: Props & { readonly method: Method }) {
  const [username, setUsername] = useState("");
  const [secret, setSecret] = useState("");
  const { run, isRunning, error } = useAction();
  const secretInput = useRef<HTMLInputElement>(null);
  const isPassword = method === "password";
  const signIn = async (): Promise<void> => {
    const token = secret.trim().replace(/^Bearer\s+/i, "");
    const credentials = isPassword ? { username, password: secret } : { token };
    onSignedIn(await call("signIn", {}, { cluster: cluster.name, ...credentials }));
  };
  const submit = (event: Event): void => {
    event.preventDefault();
    void run(signIn).then((isDone) => {
      if (isDone) return;
      secretInput.current?.focus();
      secretInput.current?.select();
    });
  };
  return (
    <form class="stack" onSubmit={submit} aria-busy={isRunning}>
      {isPassword && (
        <TextField
          label="User name"
          autocomplete="username"
          required
          value={username}
          onChange={setUsername}
        />
      )}
      <TextField
        label={titles[method]}
        type="password"
        autocomplete={isPassword ? "current-password" : "off"}
        required
        value={secret}
        onChange={setSecret}
        error={error}
        inputRef={secretInput}
      />
      <Button type="submit" kind={cluster.logins.includes("openid") ? undefined : "primary"}>
        {isRunning ? "Signing in…" : "Sign in"}
      </Button>
    </form>
  );
}

export function SignIn({ cluster, onSignedIn }: Props) {
  const methods = (["password", "token"] as const).filter((each) => cluster.logins.includes(each));
  const [method, setMethod] = useState(methods[0]);
  const [failure, setFailure] = useState(failures[location.hash]);
  const card = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    if (failure) history.replaceState(null, "", location.pathname + location.search);
    // Runs after the frame has moved the focus to the page.
    queueMicrotask(() => card.current?.querySelector<HTMLElement>("a, input")?.focus());
  }, []);
  return (
    <div class="sign-in stack" ref={card} onSubmit={() => setFailure(undefined)}>
      <div class="sign-in-title">
        <Icon name="lock" />
        <h1>Sign in</h1>
        <p class="dim">
          Use your own login for <Name>{cluster.name}</Name>.
        </p>
      </div>
      {failure && <Notice tone="bad">{failure}</Notice>}
      {!cluster.is_signed_in && wasSignedIn.has(cluster.name) && (
        <Notice tone="warn">Your session has ended. Sign in to return to this page.</Notice>
      )}
      {cluster.logins.includes("openid") && (
        <>
          <Button kind="primary" href={openIdUrl(cluster)}>
            Sign in with OpenID Connect
          </Button>
          {method && <p class="sign-in-or dim small">or</p>}
        </>
      )}
      {method && methods.length > 1 && (
        <Choices
          label="Sign in with"
          value={method}
          options={methods.map((each) => [each, titles[each]] as const)}
          onChange={setMethod}
        />
      )}
      {method && <CredentialsForm key={method} {...{ cluster, onSignedIn, method }} />}
      {!method && cluster.logins.includes("certificate") && (
        <Notice>
          This cluster requires a client certificate. Install yours in this browser, then restart
          it.
        </Notice>
      )}
      {cluster.notice !== null && <p class="sign-in-note dim small">{cluster.notice}</p>}
    </div>
  );
}
