package io.mq.web.request;

import io.mq.web.request.Field.Form;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.ext.ParamConverter;
import jakarta.ws.rs.ext.ParamConverterProvider;
import jakarta.ws.rs.ext.Provider;
import java.lang.annotation.Annotation;
import java.lang.reflect.Type;
import java.util.Optional;

/** Reads the parameters that methods declare with {@link PathParam} and {@link QueryParam}. */
@Provider
public class Parameters implements ParamConverterProvider {

    @Override
    public <T> ParamConverter<T> getConverter(Class<T> type, Type genericType, Annotation[] annotations) {
        boolean hasDefault = Field.find(DefaultValue.class, annotations).isPresent();
        boolean isInPath = Field.find(PathParam.class, annotations).isPresent();
        return name(annotations)
                .map(name -> new Reader<T>(Field.declared(name, type, annotations), hasDefault, isInPath))
                .orElse(null);
    }

    static Optional<String> name(Annotation... annotations) {
        return Field.find(QueryParam.class, annotations)
                .map(QueryParam::value)
                .or(() -> Field.find(PathParam.class, annotations).map(PathParam::value));
    }

    private record Reader<T>(Field field, boolean hasDefault, boolean isInPath) implements ParamConverter<T> {

        @Override
        @SuppressWarnings("unchecked") // Field.read returns a value of the field's type.
        public T fromString(String text) {
            if (text == null) {
                return (T) field.absent();
            }
            // Treat an empty value as omitted, so that the default applies. HTML forms send blank fields this way, for
            // example as "?pageSize=".
            return text.isEmpty() && hasDefault && field.type() != String.class
                    ? null
                    : (T) field.read(Form.TEXT, isInPath ? Target.nameIn(text) : text);
        }

        @Override
        public String toString(T value) {
            return String.valueOf(value);
        }
    }
}
