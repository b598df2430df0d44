package io.takhin.daemon.browser;

import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.StringNode;

/** A tab of a browser. Used by one thread. */
public final class Tab implements AutoCloseable {

    private static final int SHIFT = 8;

    private static final Map<String, Integer> KEYS =
            Map.of("Tab", 9, "Enter", 13, "Escape", 27, "ArrowUp", 38, "ArrowDown", 40);

    private final DevTools tools;
    private final String session;
    private final String user;
    private final Incidents incidents = new Incidents();
    private final AtomicInteger prompts = new AtomicInteger();
    private volatile Map<String, String> credentials = Map.of();

    Tab(DevTools tools, String session, String user) {
        this.tools = tools;
        this.session = session;
        this.user = user;
        tools.listen(session, this::happened);
        for (var domain : List.of("Page", "Runtime", "Log", "Network")) {
            tools.call(session, domain + ".enable");
        }
        size(1280, 800);
    }

    private void happened(String event, JsonNode parameters) {
        incidents.accept(event, parameters);
        if (event.equals("Page.javascriptDialogOpening")) {
            // Scripts wait until the dialog is closed.
            var _ = tools.send(session, "Page.handleJavaScriptDialog", "accept", false);
        } else if (event.equals("Fetch.requestPaused")) {
            var _ = tools.send(
                    session,
                    "Fetch.continueRequest",
                    "requestId",
                    parameters.path("requestId").asString());
        } else if (event.equals("Fetch.authRequired")) {
            prompts.incrementAndGet();
            var _ = tools.send(
                    session,
                    "Fetch.continueWithAuth",
                    "requestId",
                    parameters.path("requestId").asString(),
                    "authChallengeResponse",
                    credentials);
        }
    }

    /** Runs a script in each document that is loaded from now on, before the document's own scripts. */
    public void prepare(String script) {
        tools.call(session, "Page.addScriptToEvaluateOnNewDocument", "source", script);
    }

    /** Loads a page; requests to other hosts than its own count as incidents. */
    public void open(String url) {
        incidents.expect(URI.create(url).getRawAuthority());
        var error = tools.call(session, "Page.navigate", "url", url).path("errorText");
        if (!error.isMissingNode()) {
            throw new IllegalStateException(url + ": " + error.asString());
        }
    }

    /** The value of an expression, or of the promise that it returns. */
    public JsonNode evaluate(String expression) {
        var reply = tools.call(
                session, "Runtime.evaluate", "expression", expression, "awaitPromise", true, "returnByValue", true);
        var failure = reply.path("exceptionDetails");
        if (!failure.isMissingNode()) {
            throw new IllegalStateException(expression + ": "
                    + failure.path("exception").path("description").asString(failure.toString()));
        }
        return reply.path("result").path("value");
    }

    /** The texts of all elements that match a CSS selector, as they are rendered. */
    public List<String> texts(String selector) {
        var texts = new ArrayList<String>();
        evaluate("[...document.querySelectorAll(" + quoted(selector) + ")].map(element => element.innerText.trim())")
                .forEach(text -> texts.add(text.asString()));
        return texts;
    }

    /** A string literal of JavaScript. */
    public static String quoted(String text) {
        return StringNode.valueOf(text).toString();
    }

    /** Waits until an expression is true. A document that is being replaced has no true expressions. */
    public void await(String expression) {
        long deadline = System.nanoTime() + DevTools.AWAIT_TIMEOUT.toNanos();
        while (!isTrue(expression)) {
            if (System.nanoTime() - deadline > 0 || Thread.currentThread().isInterrupted()) {
                throw new AssertionError("timed out after " + DevTools.AWAIT_TIMEOUT + " waiting for " + expression
                        + "\nincidents: " + incidents.take() + "\npage at "
                        + evaluate("location.href + '\\n' + document.body.innerText")
                                .asString());
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
        }
    }

    private boolean isTrue(String expression) {
        try {
            return evaluate("(() => { try { return !!(" + expression + ") } catch (error) { return false } })()")
                    .asBoolean();
        } catch (IllegalStateException e) {
            // A reload replaces the document, and ends an evaluation that is under way.
            if (String.valueOf(e.getMessage()).contains("navigated")) {
                return false;
            }
            throw e;
        }
    }

    /** What went wrong since the last call: errors, violations of the Content-Security-Policy, requests elsewhere. */
    public List<String> incidents() {
        return incidents.take();
    }

    /** Waits until something has gone wrong since the last call of {@link #incidents}. Browsers report it later. */
    public void awaitIncident() {
        long deadline = System.nanoTime() + DevTools.AWAIT_TIMEOUT.toNanos();
        while (incidents.take().isEmpty()) {
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError("no incident within " + DevTools.AWAIT_TIMEOUT);
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
        }
    }

    /** Clicks an element as soon as it exists and is enabled. */
    public void click(String selector) {
        var element = "document.querySelector(" + quoted(selector) + ")";
        await(element + " && !" + element + ".disabled");
        evaluate(element + ".click()");
    }

    /** Sets the value of a control as soon as it exists. */
    public void fill(String selector, String value) {
        await("document.querySelector(" + quoted(selector) + ")");
        evaluate("""
            (control => {
              control.value = %s;
              control.dispatchEvent(new Event('input', { bubbles: true }));
            })(document.querySelector(%s))\
            """.formatted(quoted(value), quoted(selector)));
    }

    /** Waits until the first element that matches a selector contains a text. */
    public void awaitText(String selector, String text) {
        await("document.querySelector(" + quoted(selector) + ").innerText.includes(" + quoted(text) + ")");
    }

    /** Saves downloads in a directory from now on. */
    public void downloadTo(Path directory) {
        tools.call(
                "",
                "Browser.setDownloadBehavior",
                "behavior",
                "allow",
                "downloadPath",
                directory.toString(),
                "browserContextId",
                user);
    }

    /** Sets the time zone of documents that are loaded from now on, such as Europe/Berlin. */
    public void timeZone(String name) {
        tools.call(session, "Emulation.setTimezoneOverride", "timezoneId", name);
    }

    /** Answers prompts for Basic authentication from now on; returns the number of prompts so far. */
    public AtomicInteger answerPrompts(String name, String password) {
        credentials = Map.of("response", "ProvideCredentials", "username", name, "password", password);
        tools.call(session, "Fetch.enable", "handleAuthRequests", true);
        return prompts;
    }

    /** Types text into the element that has the focus. */
    public void type(String text) {
        tools.call(session, "Input.insertText", "text", text);
    }

    /** Presses a key: Tab, Enter, Escape, ArrowUp or ArrowDown. */
    public void press(String key) {
        press(key, 0);
    }

    /** Presses a key together with shift. */
    public void pressShift(String key) {
        press(key, SHIFT);
    }

    private void press(String key, int modifiers) {
        for (var type : List.of("keyDown", "keyUp")) {
            tools.call(
                    session,
                    "Input.dispatchKeyEvent",
                    "type",
                    type,
                    "key",
                    key,
                    "code",
                    key,
                    "windowsVirtualKeyCode",
                    KEYS.get(key),
                    "modifiers",
                    modifiers,
                    "text",
                    key.equals("Enter") && type.equals("keyDown") ? "\r" : "");
        }
    }

    /** Sets the size of the window's contents, in CSS pixels. */
    public void size(int width, int height) {
        tools.call(
                session,
                "Emulation.setDeviceMetricsOverride",
                "width",
                width,
                "height",
                height,
                "deviceScaleFactor",
                1,
                "mobile",
                false);
    }

    /** Sets whether the user prefers dark colors. */
    public void dark(boolean preferred) {
        var scheme = Map.of("name", "prefers-color-scheme", "value", preferred ? "dark" : "light");
        tools.call(session, "Emulation.setEmulatedMedia", "features", List.of(scheme));
    }

    /** The window's contents as PNG. */
    public byte[] screenshot() {
        return Base64.getDecoder()
                .decode(tools.call(session, "Page.captureScreenshot", "format", "png")
                        .path("data")
                        .asString());
    }

    @Override
    public void close() {
        tools.call("", "Target.disposeBrowserContext", "browserContextId", user);
    }
}
