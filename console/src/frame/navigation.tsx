// The list of screens: a side bar on wide pages, and a row at the top on narrow ones.

import { useLayoutEffect, useRef } from "preact/hooks";
import { href, segments } from "../address/location.ts";
import type { SessionCluster } from "../api/operations.ts";
import { listedRoutes } from "./routes.ts";

export function Navigation({ cluster }: { readonly cluster: SessionCluster }) {
  const ref = useRef<HTMLElement>(null);
  const current = segments.value[0] ?? "";
  const sections = Map.groupBy(listedRoutes(cluster), ({ section }) => section);
  useLayoutEffect(() => {
    const link = ref.current!.querySelector<HTMLElement>("[aria-current]");
    ref.current!.scrollLeft = (link?.offsetLeft ?? 0) - innerWidth / 3;
  }, [current]);
  return (
    <nav ref={ref} class="navigation" aria-label="Main">
      <span class="brand">
        <svg viewBox="0 0 20 20" aria-hidden="true">
          <path d="M3 4h14M3 10h9M3 16h12" />
          <circle cx="16.5" cy="10" r="1.8" />
        </svg>
        <span>gofka</span>
      </span>
      {[...sections].map(([section, routes]) => (
        <>
          {section && <span class="section">{section}</span>}
          {routes.map(({ path, title }) => (
            <a
              key={path}
              href={href(path ? [path] : [])}
              aria-current={path === current ? "page" : undefined}
            >
              {title}
            </a>
          ))}
        </>
      ))}
    </nav>
  );
}
