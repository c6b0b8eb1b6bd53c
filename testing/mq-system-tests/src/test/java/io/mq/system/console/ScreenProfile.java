package io.mq.system.console;

import java.util.List;
import java.util.Map;
import org.openqa.selenium.chrome.ChromeDriver;

/** The screen widths and color schemes with which the console is tested. */
enum ScreenProfile {
    WIDE_LIGHT(1440, "light"),
    WIDE_DARK(1440, "dark"),
    NARROW_DARK(360, "dark"),
    NARROW_LIGHT(360, "light");

    private final int width;
    private final String scheme;

    ScreenProfile(int width, String scheme) {
        this.width = width;
        this.scheme = scheme;
    }

    void applyTo(ChromeDriver driver) {
        driver.executeCdpCommand(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", 900, "deviceScaleFactor", 1, "mobile", false));
        driver.executeCdpCommand(
                "Emulation.setEmulatedMedia",
                Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));
    }

    @Override
    public String toString() {
        return width + "-" + scheme;
    }
}
