// Runs in the page: gets the elements of a locator, and tries candidates against them.
(elements, candidates) => {
  const find = ({ type, value }) => {
    try {
      if (type === "css") return [...document.querySelectorAll(value)];
      const found = document.evaluate(value, document, null, XPathResult.ORDERED_NODE_SNAPSHOT_TYPE);
      return Array.from({ length: found.snapshotLength }, (_, index) => found.snapshotItem(index));
    } catch {
      return null; // Playwright's own additions to CSS, such as :visible
    }
  };
  const isSame = (candidate) => {
    const found = find(candidate);
    return found?.length === elements.length && found.every((each, index) => each === elements[index]);
  };
  // What frameworks and databases number differs from run to run.
  const isStable = (value) => value && value.length <= 80 && !/\d.*\d|[:«\n]|[-_]\d|[0-9a-f]{8}/.test(value);
  const byAttributes = (element) =>
    ["data-testid", "data-test-id", "data-test", "id", "name", "aria-label", "href"]
      .filter((name) => isStable(element.getAttribute(name)))
      .map((name) => ({
        by: name,
        type: "css",
        value: `${CSS.escape(element.localName)}[${name}=${JSON.stringify(element.getAttribute(name))}]`,
      }));
  const byPosition = (element) => {
    const steps = [];
    for (let each = element; each; each = each.parentElement) {
      const anchor = each !== element && byAttributes(each).find((candidate) => find(candidate)?.length === 1);
      if (anchor) return [anchor.value, ...steps].join(" > ");
      const same = [...(each.parentElement?.children ?? [])].filter((other) => other.localName === each.localName);
      steps.unshift(CSS.escape(each.localName) + (same.length > 1 ? `:nth-of-type(${same.indexOf(each) + 1})` : ""));
    }
    return steps.join(" > ");
  };

  const widest = candidates.at(-1);
  const [element] = elements;
  if (!element) return { count: 0, widestCount: widest ? find(widest)?.length : null };
  const others = elements.length > 1 ? [] : [...byAttributes(element), { by: "position", type: "css", value: byPosition(element) }];
  return {
    count: elements.length,
    best: [...candidates, ...others].find(isSame),
    xpath: candidates.find((candidate) => candidate.type === "xpath" && isSame(candidate))?.value,
    tag: element.localName,
    inputType: element.localName === "input" ? element.type : "",
    text: element.innerText ?? element.textContent,
    checked: element.checked ?? element.getAttribute("aria-checked") === "true",
    focused: element === document.activeElement,
  };
}
