// Everything that a screen needs. See console/README.md.

export {
  clusterName,
  href,
  moment,
  navigate,
  setMoment,
  setParameters,
  useOptionalParameter,
  useParameter,
} from "../address/location.ts";
export type { BodyOf, ParametersOf, ResponseOf } from "../api/client.ts";
export { ApiFailure, apiUrl, call, failureFrom, request, urlOf } from "../api/client.ts";
export type { Query } from "../api/queries.ts";
export { mutate, refreshQueries, useQuery } from "../api/queries.ts";
export { canWrite, cluster, session } from "../api/session.ts";
export { followEvents, linesOf, readEvents } from "../api/streams.ts";
export { isPageVisible } from "../api/visibility.ts";
export { Button, Command, CopyButton, download } from "./buttons.tsx";
export type { Series } from "./chart.tsx";
export { Chart } from "./chart.tsx";
export { ConfirmDialog, Dialog, FormDialog, useAction } from "./dialogs.tsx";
export { Checkbox, Choices, SelectField, TextField } from "./fields.tsx";
export * from "./formats.ts";
export { Icon } from "./icon.tsx";
export * from "./page.tsx";
export { storedSignal, timeZone } from "./preferences.ts";
export { useWidth } from "./sizes.ts";
export { Sparkline } from "./sparkline.tsx";
export { Empty, Failure, Loaded, Loading } from "./states.tsx";
export type { Column } from "./table/columns.ts";
export type { PagedList } from "./table/paged-list.ts";
export { usePagedList } from "./table/paged-list.ts";
export { PagedTable, Table } from "./table/table.tsx";
export * from "./time.tsx";
export { announce, toast } from "./toasts.tsx";

/** The properties of a screen about one topic, group or node. `tab` is empty if there isn't one. */
export type ScreenProps = { readonly name: string; readonly tab: string };
/** The properties of a screen's view of the past. */
export type PastProps = ScreenProps & { readonly atMs: number };
