// The sign-in form, which takes the place of a screen until the user is signed in.

import type { Session, SessionCluster } from "../../api/operations.ts";
import { PageHeader } from "../../kit/index.ts";

export function SignIn(_: { cluster: SessionCluster; onSignedIn: (session: Session) => void }) {
  return <PageHeader title="Sign in" />;
}
