package io.mq.cli.input;

import io.mq.cli.shell.ExitException;
import io.mq.cli.shell.Lines;

/**
 * Splits input into JSON objects, which follow each other or are the elements of arrays. Holds one object at a time, and
 * returns it as soon as it ends. A JSON library cannot do this, because kcat writes strings that are not UTF-8.
 */
final class JsonObjects {

    static final String PLAIN_INPUT_HINT = "without --json, lines are published unchanged";

    /** The nesting limit of Gson, which reports deeper input as malformed. */
    private static final int DEPTH_MAX = 255;

    private final Lines in;
    private long line = 1;
    private int previous;
    private boolean isInArray;
    private boolean hadArray;
    private long startLine;

    JsonObjects(Lines in) {
        this.in = in;
    }

    /** Returns the next object, whose syntax the caller must check, or null at the end of the input. */
    byte[] next() {
        int next = readTokenBetweenObjects();
        if (isInArray && next == ',') {
            return object(readToken());
        }
        while (next == (isInArray ? ']' : '[')) {
            isInArray = !isInArray;
            hadArray = true;
            next = readTokenBetweenObjects();
            if (isInArray && next != ']') {
                return object(next);
            }
        }
        if (isInArray) {
            throw failure(line, next < 0 ? "the input ends inside an array" : "expected ',' or ']'");
        }
        return next < 0 ? null : object(next);
    }

    /** Returns the line in which the last object began. */
    long startLine() {
        return startLine;
    }

    boolean hadArray() {
        return hadArray;
    }

    private byte[] object(int first) {
        startLine = line;
        if (first == 0x1f) {
            throw failure(line, "the input is compressed; pipe it through zcat");
        }
        if (first != '{') {
            throw failure(line, "expected a JSON object, such as {\"payload\": \"…\"}; " + PLAIN_INPUT_HINT);
        }
        in.mark();
        int last = first;
        int arrayDepth = 0;
        for (int depth = 1; depth > 0; ) {
            int next = readToken();
            // Notice a missing brace where the next object begins, because a pipe may never end.
            if (next < 0 || (next == '{' && ":,[".indexOf(last) < 0)) {
                throw failure(startLine, "the JSON object is not closed");
            }
            switch (next) {
                case '{' -> depth++;
                case '}' -> depth--;
                case '[' -> arrayDepth++;
                case ']' -> arrayDepth--;
                case '"' -> skipString();
                default -> {}
            }
            if (depth + arrayDepth > DEPTH_MAX) {
                throw failure(
                        startLine,
                        "the JSON is nested more than " + DEPTH_MAX + " levels deep; write the payload as a string");
            }
            last = next;
        }
        return in.sinceMark();
    }

    private void skipString() {
        for (int next = in.read(); next != '"'; next = in.read()) {
            if (next < 0 || next == '\n' || (next == '\\' && in.read() < 0)) {
                throw failure(line, "a JSON string is not closed");
            }
        }
    }

    /** Also skips byte order marks, because each of several concatenated files may begin with one. */
    private int readTokenBetweenObjects() {
        int next = readToken();
        while (next == 0xef && in.read() == 0xbb && in.read() == 0xbf) {
            next = readToken();
        }
        return next;
    }

    /** Returns the next byte that is not white space, or -1. */
    private int readToken() {
        while (true) {
            int next = in.read();
            if (next == '\r' || (next == '\n' && previous != '\r')) {
                line++;
            }
            previous = next;
            if (next != ' ' && next != '\t' && next != '\r' && next != '\n') {
                return next;
            }
        }
    }

    private static ExitException failure(long line, String cause) {
        return ExitException.failed("line " + line + ": " + cause);
    }
}
