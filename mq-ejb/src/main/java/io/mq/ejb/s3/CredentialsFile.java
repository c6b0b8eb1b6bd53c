package io.mq.ejb.s3;

import io.mq.core.config.ConfigText;
import io.mq.core.objectstore.ObjectStoreException;
import io.mq.core.objectstore.S3Config.Keys;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Reads S3 keys from an AWS credentials file with one profile, or from a file of environment variables. */
final class CredentialsFile {

    /** Session tokens take a few KiB. */
    private static final int BYTES_MAX = 64 << 10;

    private CredentialsFile() {}

    static Keys read(Path file) throws ObjectStoreException {
        String text;
        try (InputStream in = Files.newInputStream(file)) {
            text = ConfigText.decode(in.readNBytes(BYTES_MAX));
        } catch (CharConversionException e) {
            throw invalid(file, "cannot be read: " + e.getMessage());
        } catch (IOException e) {
            throw invalid(
                    file,
                    "cannot be read (%s); check its path and permissions"
                            .formatted(e.getClass().getSimpleName()));
        }
        Keys keys = new Keys(
                value(file, text, "aws_access_key_id"),
                value(file, text, "aws_secret_access_key"),
                value(file, text, "aws_session_token"));
        if (!keys.isValid()) {
            throw invalid(file, "needs the lines aws_access_key_id=ID and aws_secret_access_key=KEY");
        }
        return keys;
    }

    private static String value(Path file, String text, String name) throws ObjectStoreException {
        List<String> values = Pattern.compile("(?im)^\\h*(?:export\\h+)?" + name + "\\h*=\\h*([\"']?)(.*?)\\1\\h*$")
                .matcher(text)
                .results()
                .map(line -> line.group(2))
                .toList();
        if (values.size() > 1) {
            throw invalid(file, "sets %s more than once; keep only one profile in it".formatted(name));
        }
        return values.isEmpty() ? "" : values.get(0);
    }

    private static ObjectStoreException invalid(Path file, String complaint) {
        return new ObjectStoreException("mq.store.credentials-file=%s %s".formatted(file, complaint));
    }
}
