package io.mq.web.request;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Marks a resource method that also accepts undeclared query parameters with a given prefix. */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.TYPE})
public @interface ExtraParameters {

    /** The name prefix of the extra query parameters. If it is empty, the method accepts any parameter and any body. */
    String value();
}
