package io.mq.system.arquillian;

import java.io.File;
import java.net.URISyntaxException;
import java.net.URL;
import org.assertj.core.api.Assertions;
import org.awaitility.Awaitility;
import org.hamcrest.Matcher;
import org.jboss.arquillian.container.test.api.Testable;
import org.jboss.shrinkwrap.api.ShrinkWrap;
import org.jboss.shrinkwrap.api.asset.EmptyAsset;
import org.jboss.shrinkwrap.api.importer.ZipImporter;
import org.jboss.shrinkwrap.api.spec.EnterpriseArchive;
import org.jboss.shrinkwrap.api.spec.JavaArchive;
import org.jboss.shrinkwrap.api.spec.WebArchive;

/** Loads the EAR that the build produced, and adds test classes to its web application. */
public final class TestEar {

    private static final String WAR = "/mq-web.war";

    private TestEar() {}

    static EnterpriseArchive with(Class<?>... testClasses) {
        EnterpriseArchive ear = ShrinkWrap.create(ZipImporter.class, "mq.ear")
                .importFrom(new File(System.getProperty("mq.system.ear")))
                .as(EnterpriseArchive.class);
        WebArchive war = ear.getAsType(WebArchive.class, WAR);
        war.addClasses(testClasses)
                .addAsLibraries(jarOf(Assertions.class), jarOf(Awaitility.class), jarOf(Matcher.class));
        ear.delete(WAR);
        return ear.addAsModule(Testable.archiveToTest(war));
    }

    /** Returns a library with an identity store, packaged as the manual describes. */
    public static JavaArchive companyUsers() {
        return ShrinkWrap.create(JavaArchive.class, "users.jar")
                .addClass(CompanyUsers.class)
                .addAsManifestResource(EmptyAsset.INSTANCE, "beans.xml");
    }

    private static File jarOf(Class<?> type) {
        URL location = type.getProtectionDomain().getCodeSource().getLocation();
        try {
            return new File(location.toURI());
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException(e);
        }
    }
}
