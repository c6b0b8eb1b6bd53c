package io.mq.ejb.startup;

import static org.assertj.core.api.Assertions.assertThat;

import jdk.jfr.FlightRecorder;
import jdk.jfr.FlightRecorderListener;
import org.junit.jupiter.api.Test;

class RecorderListenersTest {

    private final FlightRecorderListener listener = new FlightRecorderListener() {};

    @Test
    void listenersOfTheClassLoaderAreRemoved() {
        FlightRecorder.addListener(listener);

        RecorderListeners.removeThoseOf(getClass().getClassLoader());

        assertThat(FlightRecorder.removeListener(listener)).isFalse();
    }

    @Test
    void listenersOfOtherApplicationsStay() {
        FlightRecorder.addListener(listener);

        RecorderListeners.removeThoseOf(ClassLoader.getPlatformClassLoader());

        assertThat(FlightRecorder.removeListener(listener)).isTrue();
    }
}
