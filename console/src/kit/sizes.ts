// Measures elements, for components that lay themselves out.

import type { RefObject } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";

const ROOM_MIN_PX = 320;
const MARGIN_PX = 26;

/**
 * Sets the element's `--room`: the height with which its descendant `selector` ends at the bottom of
 * the window. If it starts too far down for that, it may fill most of the window.
 */
export function useRoom(ref: RefObject<HTMLElement | null>, selector: string): void {
  useLayoutEffect(() => {
    const element = ref.current!;
    const measure = (): void => {
      const top = element.querySelector(selector)!.getBoundingClientRect().top + scrollY;
      const height =
        innerHeight - (document.querySelector("footer")?.offsetHeight ?? 0) - MARGIN_PX;
      const room = height - top >= ROOM_MIN_PX ? height - top : Math.max(ROOM_MIN_PX, height * 0.7);
      element.style.setProperty("--room", `${Math.floor(room)}px`);
    };
    // Changing a size within the observer's callback would be reported as an error.
    const observer = new ResizeObserver(() =>
      requestAnimationFrame(() => element.isConnected && measure()),
    );
    observer.observe(document.body);
    observer.observe(document.querySelector("main")!);
    measure();
    return () => observer.disconnect();
  }, []);
}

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
