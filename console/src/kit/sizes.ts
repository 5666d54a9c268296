// Measures elements, for components that lay themselves out.

import type { RefObject } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";

/** Returns an element's inner width in pixels, or 0 before it's measured. */
export function useWidth(ref: RefObject<HTMLElement | null>): number {
  const [width, setWidth] = useState(0);
  useLayoutEffect(() => {
    const element = ref.current!;
    const observer = new ResizeObserver(() => setWidth(element.clientWidth));
    observer.observe(element);
    setWidth(element.clientWidth);
    return () => observer.disconnect();
  }, []);
  return width;
}
