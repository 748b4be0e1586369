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
  let response: Response;
  try {
    const headers = { accept: "application/json", ...(body && { "content-type": "application/json" }) };
    // With the page's `no-referrer`, Firefox and Safari would post with `Origin: null`, which the backend refuses.
    const post = body && ({ method: "POST", body: JSON.stringify(body), referrerPolicy: "same-origin" } as const);
    response = await fetch(path, { headers, signal: signal ?? null, ...post });
  } catch (error) {
    if (signal?.aborted) throw error;
    throw new AskError(0, "Cannot reach the backend. Is `sightline local serve` still running?");
  }
  if (response.ok) return (await response.json()) as T;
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
