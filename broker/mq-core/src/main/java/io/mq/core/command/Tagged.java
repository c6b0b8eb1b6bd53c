package io.mq.core.command;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares a component of a command's record as a tagged field. This is enough to have the field journaled, and to have
 * the command refused below the field's feature level. {@link Command#pack} and the command's reader leave it out.
 *
 * <pre>{@code @Tagged(tag = 1, level = FeatureLevels.RELEASE_0_7) Mode mode}</pre>
 *
 * <p>A field is <em>unset</em> if it is zero, false, empty or the first constant of its enum. An unset field is not
 * stored and needs no level. Older commands lack the field, so the unset value must mean what those commands did.
 *
 * <p>The type is {@code int}, {@code long}, {@code boolean}, {@code String}, {@code Duration}, an enum, or an
 * {@code Optional} or {@code List} of these or of public records of these. Durations are stored in milliseconds.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.RECORD_COMPONENT, ElementType.FIELD})
public @interface Tagged {

    /** Identifies the field among those of its command. Positive, and never changed or reused. */
    int tag();

    /** The {@linkplain FeatureLevels feature level} that introduced the field. */
    int level();
}
