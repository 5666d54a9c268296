// Starts the console.

import "./kit/tokens.css";
import "./kit/kit.css";
import { render } from "preact";
import { followLinks } from "./address/location.ts";
import { loadSession } from "./api/session.ts";
import { App } from "./frame/app.tsx";

followLinks();
void loadSession();
render(<App />, document.body.appendChild(document.createElement("div")));
