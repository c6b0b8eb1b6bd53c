package io.mq.system.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.core.ThrowingRunnable;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebDriverException;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;

/** Somebody at the console who has no mouse: they know controls by their names, and reach them with the Tab key. */
final class Browser implements AutoCloseable {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Path PICTURES = Path.of("target", "console");

    private final ChromeDriver driver = Chromium.start();
    private final String url;
    private Look look;

    Browser(String url) throws IOException {
        this.url = url;
        driver.executeCdpCommand("Page.addScriptToEvaluateOnNewDocument", Map.of("source", resource("probe.js")));
        use(Look.WIDE_LIGHT);
    }

    static String resource(String name) throws IOException {
        try (InputStream in = Browser.class.getResourceAsStream(name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** Selenium fails where a page is loaded anew while it looks. */
    static void eventually(ThrowingRunnable assertion) {
        await().atMost(PATIENCE)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .ignoreExceptionsInstanceOf(WebDriverException.class)
                .untilAsserted(assertion);
    }

    Browser use(Look other) {
        look = other;
        look.applyTo(driver);
        return this;
    }

    /** @param address what follows {@code #/} */
    Browser open(String address) {
        return visit(url + "/#/" + address);
    }

    Browser visit(String page) {
        driver.get(page);
        return drawn();
    }

    private Browser drawn() {
        run("return new Promise(requestAnimationFrame)");
        return this;
    }

    Browser reload() {
        driver.navigate().refresh();
        return this;
    }

    void downloadTo(Path directory) {
        driver.executeCdpCommand(
                "Browser.setDownloadBehavior", Map.of("behavior", "allow", "downloadPath", directory.toString()));
    }

    Browser keys(CharSequence... keys) {
        new Actions(driver).sendKeys(keys).perform();
        return this;
    }

    private void chord(Keys modifier, CharSequence key) {
        new Actions(driver).keyDown(modifier).sendKeys(key).keyUp(modifier).perform();
    }

    Browser focus(String control) {
        eventually(() -> assertThat(approach(control))
                .withFailMessage(() -> "Tab does not reach '%s' of %s in:%n%s".formatted(control, controls(), text()))
                .isTrue());
        return this;
    }

    /** Goes towards a control, and tells whether it had the focus already. */
    private boolean approach(String control) {
        if (!(run("return probe.tabsTo(arguments[0])", control) instanceof Long tabs)) {
            return false;
        }
        String presses = Keys.TAB.toString().repeat(Math.abs(tabs.intValue()));
        if (tabs > 0) {
            keys(presses);
        } else if (tabs < 0) {
            chord(Keys.SHIFT, presses);
        }
        return tabs == 0;
    }

    Browser press(String control) {
        return focus(control).keys(Keys.ENTER);
    }

    /** Sends a dialog's form until it is taken: a cluster refuses while it elects a leader. */
    Browser confirm(String control) {
        eventually(() -> {
            if (approach(control)) {
                keys(Keys.ENTER);
            }
            assertThat(run("return document.querySelector('dialog')?.innerText"))
                    .isNull();
        });
        return this;
    }

    /** Types over what the field has. */
    Browser fill(String field, String text) {
        focus(field).chord(Keys.CONTROL, "a");
        return keys(text);
    }

    /** Waits until the page says all of this. */
    Browser sees(String... texts) {
        eventually(() -> assertThat(text()).contains(texts));
        return this;
    }

    Browser seesNo(String... texts) {
        eventually(() -> assertThat(text()).doesNotContain(texts));
        return this;
    }

    /** With one blank for all white space, so that a table's row reads like a line. */
    String text() {
        return ((String) run("return document.body.innerText")).replaceAll("\\s+", " ");
    }

    List<String> controls() {
        return strings("return probe.controls().map(probe.nameOf)");
    }

    Object run(String script, Object... arguments) {
        return driver.executeScript(script, arguments);
    }

    private List<String> strings(String script) {
        return ((List<?>) run(script)).stream().map(String::valueOf).toList();
    }

    /** Holds the page against axe-core and the screen's width, and leaves its picture in {@code target/console}. */
    Browser check(String name) throws IOException {
        if (run("return typeof axe").equals("undefined")) {
            driver.executeCdpCommand("Runtime.evaluate", Map.of("expression", resource("/axe.min.js")));
        }
        eventually(() -> assertThat(strings("return probe.flaws()"))
                .as("%s at %s", name, look)
                .isEmpty());
        Path picture = Files.createDirectories(PICTURES).resolve("%s-%s.png".formatted(name, look));
        Files.write(picture, driver.getScreenshotAs(OutputType.BYTES));
        return this;
    }

    Browser checkInEachLook(String name) throws IOException {
        Look before = look;
        for (Look each : Look.values()) {
            use(each).drawn().check(name);
        }
        return use(before);
    }

    /** Exceptions and breaches of the security policy since the last call. What the node refuses is the page's job. */
    List<String> errors() {
        return driver.manage().logs().get(LogType.BROWSER).getAll().stream()
                .filter(entry -> entry.getLevel().getName().equals("SEVERE"))
                .map(LogEntry::getMessage)
                .filter(message -> !message.matches("\\S+/api/v1/\\S+ - Failed to load resource.*"))
                .toList();
    }

    @Override
    public void close() {
        driver.quit();
    }
}
