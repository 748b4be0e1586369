// Requests to the backend.

export const LOCAL = "/api/local/v1";

export class AskError extends Error {
  constructor(
    readonly status: number,
    message: string,
    readonly body: Record<string, unknown> = {},
  ) {
    super(message);
  }
}

/** Get JSON, or post `body` for it. */
export async function ask<T>(path: string, signal?: AbortSignal, body?: object): Promise<T> {
  const text = await (await send(body ? "POST" : "GET", path, signal, body)).text();
  // A reviver makes parsing several times slower, so it is only used where it may be needed.
  return JSON.parse(text, /[:,[]-?\d{16,}[,}\]]/.test(text) ? keepDigits : undefined) as T;
}

/** An integer above 2^53, such as an ID, becomes text, since a number would lose its last digits. */
function keepDigits(_key: string, value: unknown, context?: { source?: string }): unknown {
  const source = context?.source ?? "";
  return /^-?\d+$/.test(source) && !Number.isSafeInteger(value) ? source : value;
}

/** Return the response, or throw an `AskError`. */
export async function send(method: string, path: string, signal?: AbortSignal, body?: object): Promise<Response> {
  let response: Response;
  try {
    const headers = { accept: "application/json", ...(body && { "content-type": "application/json" }) };
    // With the page's `no-referrer`, Firefox and Safari would write with `Origin: null`, which the backend refuses.
    const referrerPolicy = "same-origin";
    response = await fetch(path, {
      method,
      headers,
      referrerPolicy,
      signal: signal ?? null,
      body: body ? JSON.stringify(body) : null,
    });
  } catch (error) {
    if (signal?.aborted) throw error;
    throw new AskError(0, "Cannot reach the backend. Is `sightline local serve` still running?");
  }
  if (response.ok) return response;
  if (response.status === 403) throw new AskError(403, "A key is required: open the console once with /?key=…");
  const refusal = ((await response.json().catch(() => null)) ?? {}) as { errors?: string[] };
  throw new AskError(
    response.status,
    refusal.errors?.join("; ") || `The backend responded with status ${response.status}`,
    refusal,
  );
}

/** Append parameters to a path, without empty ones. */
export function withQuery(path: string, query: Record<string, string | number | boolean | null | undefined>): string {
  const made = new URLSearchParams();
  for (const [key, value] of Object.entries(query)) {
    if (value !== null && value !== undefined && value !== "" && value !== false) made.set(key, String(value));
  }
  const text = made.toString();
  return text ? `${path}?${text}` : path;
}
