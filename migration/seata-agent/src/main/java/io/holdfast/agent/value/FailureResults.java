package io.holdfast.agent.value;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.setting.Waiver;
import io.holdfast.agent.value.EnvelopeShape.Property;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Recognizes a result that reports a failure in place of an exception, such as <code>{"code": 500, "msg": "sold out"}</code>. Thread-safe. */
public final class FailureResults {

    private static final String RESPONSE_ENTITY = "org.springframework.http.ResponseEntity";
    /** A longer text is business data. */
    private static final int MAX_JSON_LENGTH = 16_384;
    /** The objects of Jackson, Gson and JSON-java, whose text is JSON. Others are maps. */
    private static final List<String> JSON_TREES = Arrays.asList("ObjectNode", "JsonObject", "JSONObject");
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Pattern USUAL_SUCCESS = Pattern.compile("0+|200|ok|success", Pattern.CASE_INSENSITIVE);

    private FailureResults() {
    }

    public static boolean isFailure(@Nullable Object result) {
        try {
            return result != null && reportsFailure(result, false);
        } catch (Exception | LinkageError notAnEnvelope) {
            return false;
        }
    }

    private static boolean reportsFailure(Object result, boolean isNested) throws IOException {
        if (result instanceof String
                || !(result instanceof Map) && JSON_TREES.contains(result.getClass().getSimpleName())) {
            String text = result.toString();
            return text.length() <= MAX_JSON_LENGTH && text.trim().startsWith("{")
                    && reportsFailure(JSON.readValue(text, Map.class), isNested);
        }
        if (result instanceof byte[]) {
            byte[] bytes = (byte[]) result;
            return bytes.length <= MAX_JSON_LENGTH
                    && reportsFailure(new String(bytes, StandardCharsets.UTF_8), isNested);
        }
        if (result instanceof Optional) {
            return isFailure(((Optional<?>) result).orElse(null));
        }
        if (result.getClass().getName().equals(RESPONSE_ENTITY)) {
            return (Integer) Members.get(Members.get(result, "getStatusCode"),
                    "value") >= HttpURLConnection.HTTP_BAD_REQUEST || isFailure(Members.call(result, "getBody"));
        }
        EnvelopeShape shape = EnvelopeShape.of(result);
        if (!shape.has(Property.MESSAGE) || shape.has(Property.ID)) {
            return false;
        }
        boolean usesStatus = shape.has(Property.DATA) && !shape.read(Property.CODE, result).findAny().isPresent();
        // The flag can have a default that a failure has not changed.
        if (shape.read(Property.SUCCESS, result).anyMatch(Boolean.FALSE::equals) || shape
                .read(usesStatus ? Property.STATUS : Property.CODE, result)
                .anyMatch(code -> !isSuccess(code.toString()))) {
            return true;
        }
        // A controller can wrap the envelope of its service. Any other data can have a code of its own.
        Object data = shape.read(Property.DATA, result).findAny().orElse(null);
        return data != null && !isNested && data.getClass() == result.getClass() && reportsFailure(data, true);
    }

    /** Names the result and the setting that corrects a wrong verdict, without business data. */
    public static String describe(Object failure) {
        return "a failure as a " + failure.getClass().getName() + " (if its code means success, list that in "
                + Waiver.SUCCESS_CODES.property() + ")";
    }

    private static boolean isSuccess(String code) {
        return Waiver.SUCCESS_CODES.isEmpty()
                ? USUAL_SUCCESS.matcher(code).matches()
                : Waiver.SUCCESS_CODES.lists(code);
    }
}
