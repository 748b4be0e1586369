import { useSignal } from "@preact/signals";
import type { ComponentChildren, JSX } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";

/** A region that scrolls sideways, also by keyboard, and says so if its content is wider than it is. */
export function Scroll({ label, children }: { label: string; children: ComponentChildren }): JSX.Element {
  const region = useRef<HTMLDivElement>(null);
  const cut = useSignal(false);
  useLayoutEffect(() => {
    const element = region.current;
    if (!element) return undefined;
    const measure = (): void => {
      cut.value = element.scrollWidth > element.clientWidth + 1;
    };
    const observer = new ResizeObserver(() => requestAnimationFrame(measure));
    for (const observed of [element, ...element.children]) observer.observe(observed);
    measure();
    return () => observer.disconnect();
  }, []);
  return (
    <div>
      {cut.value && <p class="scroll-hint">Scroll sideways for more →</p>}
      <div ref={region} class="scroll" tabIndex={0} role="region" aria-label={label}>
        {children}
      </div>
    </div>
  );
}
