// All requests of the pages. Each failure has a sentence for people as its message.

/** A failed request. It has a status only if Hone's server has answered. */
export class Failure extends Error {
  constructor(message, { status, param, code } = {}) {
    super(message);
    Object.assign(this, { status, param, code });
  }

  /** Whether the same request can succeed later. */
  get passes() {
    return !(this.status < 500) || [401, 408, 429].includes(this.status);
  }
}

/** `ended` gets true when the server asks for a login, and false after the next success. */
export const login = { ended: () => undefined };

export const UNREACHABLE = "The server does not answer. Check that it runs, and that you are online.";

/** Like fetch, but it throws a Failure unless the request succeeds or is aborted. */
export async function request(path, options = {}) {
  const response = await fetch(path, options).catch((cause) => {
    throw cause.name === "AbortError" ? cause : new Failure(UNREACHABLE);
  });
  const { ok, status } = response;
  if (ok || status === 401) {
    login.ended(!ok);
  }
  if (ok) {
    return response;
  }
  if (status === 401) {
    throw new Failure("The server needs a new login.", { status });
  }
  const { error } = await response.json().catch(() => ({}));
  if (error?.message) {
    throw new Failure(error.message, { ...error, status });
  }
  throw new Failure(
    status === 413
      ? "A proxy refuses a request of this size. In nginx, raise client_max_body_size."
      : `A proxy answers with status ${status}. Check that the server is running.`,
  );
}

/** The options of a POST with JSON or a file. */
export function post(body) {
  const isFile = body instanceof Blob;
  return {
    method: "POST",
    headers: { "Content-Type": isFile ? "application/octet-stream" : "application/json" },
    body: isFile ? body : JSON.stringify(body),
  };
}

/** Returns the JSON of the answer. Without a body, it sends a GET. */
export async function ask(path, body) {
  const response = await request(path, body === undefined ? {} : post(body));
  return response.json().catch(() => {
    throw new Failure(UNREACHABLE);
  });
}

/** An id for a request that must count once. Browsers have randomUUID only on localhost and with HTTPS. */
export const newId = () => crypto.randomUUID?.() ?? `${Date.now()}-${Math.random()}`;
