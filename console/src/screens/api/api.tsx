// The screen "API": the OpenAPI document as a list of routes, with one open beside it.

import "./api.css";
import { useMemo, useState } from "preact/hooks";
import type { Column } from "../../kit/index.ts";
import {
  Button,
  clusterName,
  CopyButton,
  download,
  Empty,
  formatCount,
  PageHeader,
  SelectField,
  Summary,
  Table,
  useParameter,
  useQuery,
} from "../../kit/index.ts";
import type { ApiDocument, Content, Field, Operation } from "./document.ts";
import { curlLine, descriptionOf, fieldsOf, operationsIn, typeText } from "./document.ts";

const CLUSTER_PATH = "/v3/clusters/{cluster_id}";

type WithApi = { readonly api: ApiDocument };

const shortPath = ({ path }: Operation): string => path.replace(`${CLUSTER_PATH}/`, "…/");

function Method({ method }: Pick<Operation, "method">) {
  return (
    <span class="api-method mono" data-method={method}>
      {method}
    </span>
  );
}

/** Shows text in backticks as code. */
function Prose({ text }: { readonly text: string }) {
  return (
    <p class="dim">
      {text.split("`").map((part, at) => (at % 2 === 0 ? part : <code>{part}</code>))}
    </p>
  );
}

type FieldsProps = WithApi & { readonly fields: readonly Field[]; readonly isInput: boolean };

function FieldItem({
  api,
  field,
  isInput,
}: Omit<FieldsProps, "fields"> & { readonly field: Field }) {
  const [isOpen, setOpen] = useState(false);
  const inner = fieldsOf(api, field.schema);
  const description = descriptionOf(api, field.schema);
  const head = (
    <>
      <code>{field.name}</code> <span class="dim small">{typeText(api, field.schema)}</span>
      {isInput && field.required && <span class="api-required small"> required</span>}
      {!isInput && !field.required && <span class="dim small">, may be absent</span>}
    </>
  );
  return (
    <li>
      {inner.length === 0 ? (
        head
      ) : (
        <details onToggle={(event) => setOpen(event.currentTarget.open)}>
          <summary>{head}</summary>
          {isOpen && <Fields api={api} fields={inner} isInput={isInput} />}
        </details>
      )}
      {description && <Prose text={description} />}
    </li>
  );
}

function Fields({ fields, ...rest }: FieldsProps) {
  return (
    <ul class="api-fields">
      {fields.map((field) => (
        <FieldItem {...rest} field={field} />
      ))}
    </ul>
  );
}

function Body(
  props: Omit<FieldsProps, "fields"> & {
    readonly title: string;
    readonly content: Content | undefined;
  },
) {
  const { api, title, content = {}, isInput } = props;
  const fields = fieldsOf(api, Object.values(content)[0]?.schema ?? {});
  return (
    <div>
      <h3>{title}</h3>
      <p class="dim small">{Object.keys(content).join(" or ") || "No content"}</p>
      {fields.length > 0 && <Fields api={api} fields={fields} isInput={isInput} />}
    </div>
  );
}

function Details({ api, operation }: WithApi & { readonly operation: Operation }) {
  const { method, path, description, parameters, requestBody, responses } = operation;
  const curl = curlLine(api, operation, clusterName.value);
  const statuses = Object.keys(responses).filter((status) => status !== "default");
  return (
    <div class="api-details padded">
      <div class="stack">
        <p>
          <Method method={method} />{" "}
          <code>{path.split(/(?=\/)/).map((segment) => [<wbr />, segment])}</code>
        </p>
        {description && <Prose text={description} />}
      </div>
      <div class="api-curl">
        <pre>{curl}</pre>
        <CopyButton text={curl} label="Copy the command" />
      </div>
      {parameters.length > 0 && (
        <div>
          <h3>Parameters</h3>
          <Fields api={api} fields={parameters} isInput />
        </div>
      )}
      {requestBody && <Body api={api} title="Request" content={requestBody.content} isInput />}
      <Body
        api={api}
        title={`Response ${statuses.join(" or ")}`}
        content={responses[statuses[0]!]!.content}
        isInput={false}
      />
      <Prose
        text={`Errors have an \`error_code\` and a \`message\`. The operation's id is \`${operation.operationId}\`.`}
      />
    </div>
  );
}

const columns: readonly Column<Operation>[] = [
  {
    title: "Method",
    width: 84,
    sort: ({ method }) => method,
    cell: ({ method }) => <Method method={method} />,
  },
  {
    title: "Action",
    width: 200,
    grow: 1,
    sort: ({ summary }) => summary,
    cell: ({ summary }) => <span title={summary}>{summary}</span>,
  },
  {
    title: "Path",
    width: 440,
    grow: 1,
    isOptional: true,
    sort: shortPath,
    cell: (operation) => (
      <span class="mono dim" title={operation.path}>
        {shortPath(operation)}
      </span>
    ),
  },
  {
    title: "Area",
    width: 150,
    isOptional: true,
    sort: ({ tags }) => tags[0],
    cell: ({ tags }) => tags[0],
  },
];

export function ApiScreen() {
  const query = useQuery("getOpenApiDocument", {}, { everyMs: Infinity });
  const api = query.data as ApiDocument | undefined;
  const [tag, setTag] = useParameter("area");
  const all = useMemo(() => api && operationsIn(api), [api]);
  const rows = useMemo(() => all?.filter(({ tags }) => tag === "" || tags[0] === tag), [all, tag]);
  const areas = (api?.tags ?? []).map(({ name }) => name);
  const find = (id: string) => all?.find(({ operationId }) => operationId === id);
  const save = (): void => download("openapi.json", [JSON.stringify(api, null, 2)]);
  return (
    <>
      <PageHeader
        title="API"
        actions={
          <Button disabled={!api} onClick={save}>
            Download OpenAPI document
          </Button>
        }
      />
      <Summary
        detail={
          <>
            They include Confluent's REST Proxy v3. In a path, <code>…</code> stands for{" "}
            <code>{CLUSTER_PATH}</code>.
          </>
        }
      >
        {all && `This server has ${formatCount(all.length, "route")} at ${api!.servers[0].url}.`}
      </Summary>
      <Table
        label="Routes"
        {...{ rows, query, columns }}
        rowKey={({ operationId }) => operationId}
        text={({ method, path, summary, operationId, tags }) =>
          `${method} ${path} ${summary} ${operationId} ${tags[0]}`
        }
        actions={
          <SelectField
            label="Area"
            hidesLabel
            value={tag}
            onChange={setTag}
            options={[["", "All areas"], ...areas]}
          />
        }
        empty={
          <Empty
            title="No routes in this area"
            action={<Button onClick={() => setTag("")}>Show all areas</Button>}
          />
        }
        detailTitle={(id) => find(id)?.summary}
        detailOfKey={(id) => find(id) && <Details key={id} api={api!} operation={find(id)!} />}
      />
    </>
  );
}
