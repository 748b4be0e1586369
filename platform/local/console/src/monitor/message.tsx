import type { JSX } from "preact";

/** A web address, or in a Markdown link a path of the backend. One with a variable is only known once it is rendered. */
const ADDRESS =
  /((?:https?:\/\/|(?<=\]\()\/(?=\w))[^\s<>(){}]*[^\s<>(){}.,:;!?'"](?=[.,:;!?'"]*(?:[\s)>]|\{\{[/#^]|$)))/;

/** A monitor's message as it is written, with links that can be followed. */
export function MessageText({ text }: { text: string }): JSX.Element {
  return (
    <>
      {text.split(ADDRESS).map((part, at) =>
        at % 2 ? (
          <a key={at} href={part}>
            {part}
          </a>
        ) : (
          part
        ),
      )}
    </>
  );
}
