export type Doubt = {
    id: number;
    /**
     * such as "label" or "sheet"
     */
    unit: string;
    at_least: number;
    at_most: number;
    why: string;
};
export type Job = {
    id: number;
    printer: string;
    name: string;
    /**
     * the idempotency key
     */
    key?: string;
    state: "pending" | "held" | "processing" | "stopped" | "completed" | "canceled" | "aborted";
    /**
     * "sent": the printer has not confirmed the paper
     */
    output?: "confirmed" | "sent";
    reason?: string;
    /**
     * a sentence for a person
     */
    waits?: string;
    /**
     * the same as a keyword, such as "paused"
     */
    wait_cause?: string;
    /**
     * set if only a person can make the job move, such as "printer-stopped"
     */
    needs_person?: string;
    /**
     * set with needs_person, and also at a paused printer or an absent site
     */
    needs_attention?: boolean;
    in_doubt?: Doubt;
    warnings?: {
        code: string;
        message: string;
    }[];
};
export type Printer = {
    name: string;
    /**
     * "unreachable": no member answers
     */
    state: "idle" | "processing" | "stopped" | "unreachable";
    /**
     * why the printer is stopped or unreachable
     */
    reason?: string;
};
export type JobFields = {
    /**
     * the idempotency key, such as order-1042
     */
    key: string;
    name?: string;
    user?: string;
    /**
     * a media type, for a document whose format printq cannot detect
     */
    format?: string;
    copies?: number;
    /**
     * 1 to 100
     */
    priority?: number;
    hold?: boolean;
    /**
     * how long the job may wait to start, such as "10m"
     */
    ttl?: string;
    durability?: "majority" | "zones" | "all";
    /**
     * job options, such as { media: "4x6in" }
     */
    options?: Record<string, string>;
};
export type Selection = {
    /**
     * IDs
     */
    jobs?: number[];
    /**
     * a key, or the beginning of keys up to a slash
     */
    under?: string;
    printer?: string;
    all?: boolean;
    /**
     * leaves out the jobs before this ID or key
     */
    starting?: string;
    user?: string;
    /**
     * the idempotency key of the action
     */
    key?: string;
};
export type Action = Selection & Record<string, unknown>;
export type Result = {
    id: number;
    status: number;
    job?: Job;
    problem?: Problem;
};
export type Line = {
    seq: number;
    hash: string;
    [field: string]: unknown;
};
export type Problem = {
    detail: string;
    [field: string]: unknown;
};
/** An error that a retry does not cure. */
export declare class Refused extends Error {
    status: number;
    problem: Problem;
    /** @param {number} status @param {Problem} problem */
    constructor(status: number, problem: Problem);
}
/** An action was refused for the jobs in refused, and was carried out for the other jobs in results. */
export declare class JobsRefused extends Refused {
    results: Result[];
    refused: Result[];
    /** @param {Result[]} results @param {Result[]} refused */
    constructor(results: Result[], refused: Result[]);
}
/** The log cannot be continued: the next lines are deleted (410), or it has another history (409). */
export declare class LogGap extends Refused {
}
/** No member has answered. The request may have been carried out: repeat it later, with the same key. */
export declare class Unavailable extends Error {
}
/** Talks to one member until that fails, and then to the next. */
export declare class Client {
    #private;
    /**
     * A request is retried for timeout seconds. follow leaves a member that has sent nothing for silence seconds.
     * @param {string | string[]} members addresses or URLs, in an array or separated by commas, as in PRINTQ_SERVER
     */
    constructor(members: string | string[], token?: string, { timeout, silence }?: {
        silence?: number | undefined;
        timeout?: number | undefined;
    });
    /**
     * Makes one job for each key, however often it is called.
     * @param {string} printer
     * @param {string | Blob | ArrayBuffer | ArrayBufferView} document
     * @param {JobFields} fields
     * @returns {Promise<Job>}
     */
    submit(printer: string, document: string | Blob | ArrayBuffer | ArrayBufferView, fields: JobFields): Promise<Job>;
    /**
     * Returns the job once it has ended or is held for a person, or as it is after that many seconds.
     * With attention, it also returns once the job waits for a person, as when its printer has a jam or is paused.
     * @param {Job} job
     * @returns {Promise<Job>}
     */
    wait(job: Job, seconds?: number, { attention }?: {
        attention?: boolean | undefined;
    }): Promise<Job>;
    /**
     * Cancels jobs. Like the other actions, it throws JobsRefused if any job is refused.
     * @param {Action} selection
     */
    cancel(selection: Action): Promise<Result[]>;
    /** @param {Action} selection */
    hold(selection: Action): Promise<Result[]>;
    /** @param {Action} selection */
    release(selection: Action): Promise<Result[]>;
    /**
     * Moves jobs to another printer, in their order.
     * @param {Action & {to: string}} selection
     */
    move(selection: Action & {
        to: string;
    }): Promise<Result[]>;
    /**
     * Prints jobs again, once for each key. labels or pages chooses a part of each job, such as "3" or "17-19".
     * @param {Action & {key: string, to?: string, labels?: string, pages?: string, priority?: number}} selection
     */
    reprint(selection: Action & {
        key: string;
        to?: string;
        labels?: string;
        pages?: string;
        priority?: number;
    }): Promise<Result[]>;
    /**
     * Reads the printer every two seconds, and yields it at first and when it has changed, until the signal aborts.
     * After ten seconds in which no member has answered, it yields the state "unreachable", and keeps trying.
     * @param {string} printer
     * @param {{signal?: AbortSignal}} [options]
     * @returns {AsyncGenerator<Printer, void>}
     */
    watch(printer: string, { signal }?: {
        signal?: AbortSignal;
    }): AsyncGenerator<Printer, void>;
    /**
     * Answers the job's doubt with what a person has counted, in the doubt's unit. The rest then prints.
     * @param {Job} job
     * @param {number} cameOut
     * @param {Record<string, unknown>} [fields] further fields of the request, such as partial
     * @returns {Promise<Job>}
     */
    resolve(job: Job, cameOut: number, fields?: Record<string, unknown>): Promise<Job>;
    /**
     * Sends JSON to any route. A change needs a key, since it may be sent twice. wait is how many seconds the path asks to wait.
     * @param {string} method
     * @param {string} path
     * @param {unknown} [body] a Blob is sent as it is
     */
    call(method: string, path: string, body?: unknown, { key, wait }?: {
        key?: string | undefined;
        wait?: number | undefined;
    }): Promise<any>;
    /**
     * Yields each line of the audit log once, without end: those after a line's seq and hash, or all that are kept.
     * @param {Line} [after]
     * @returns {AsyncGenerator<Line>}
     */
    follow(after?: Line): AsyncGenerator<Line>;
}
