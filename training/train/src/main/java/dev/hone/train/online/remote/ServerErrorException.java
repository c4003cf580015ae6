package dev.hone.train.online.remote;

import module java.base;

/** A sampler answers with status 500. This can pass, but vLLM also refuses unusable weights in this way. */
final class ServerErrorException extends IOException {
    private static final long serialVersionUID = 1;

    ServerErrorException(String message) { super(message); }
}
