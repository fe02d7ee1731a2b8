package io.holdfast.agent.value;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.agent.setting.Waiver;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FailureResultsTest {

    record Response(int code, String message) {}

    static final class Fields {
        public final String errorMsg = "sold out";
        public final boolean success = false;
    }

    static final class Fluent {
        private int code = 500;

        public int getCode() {
            return code;
        }

        public String getMsg() {
            return "sold out";
        }

        public Fluent success() {
            code = 200;
            return this;
        }
    }

    static final class Accessors {
        private final int code = 500;
        private final String msg = "sold out";

        public int code() {
            return code;
        }

        public String msg() {
            return msg;
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"code": 500, "msg": "x"}                      | true
            {"code": 1, "message": null}                   | true
            {"err_code": "A0410", "err_msg": "x"}          | true
            {"success": false, "code": 0, "message": "x"}  | true
            {"status": 999, "message": "x", "data": null}  | true
            {"code": 200, "msg": "x"}                      | false
            {"code": "00000", "msg": "x"}                  | false
            {"code": "SUCCESS", "msg": "x"}                | false
            {"errorCode": null, "errorMessage": null}      | false
            {"errorCode": "", "errorMessage": ""}          | false
            {"success": true, "code": 500, "msg": "x"}     | true
            {"success": true, "code": 200, "msg": "x"}     | false
            {"return_code": "FAIL", "return_msg": "x"}     | true
            {"acqCode": "51", "acqMsg": "x"}               | true
            {"code": 0, "errorCode": "51", "message": "x"} | true
            {"resultCode": "FAIL", "resultMsg": "x", "errCode": null} | true
            {"status": "FAILED", "errorCode": null, "message": "x", "data": 1} | true
            {"status": 3, "code": 0, "message": "x", "data": 1} | false
            {"zipCode": "10115", "message": "x"}           | false
            {"isSuccess": false, "message": "x"}           | true
            {"msg": "", "data": {"code": 9, "msg": ""}}    | true
            {"msg": "", "data": {"code": 9}}               | false
            {"code": "0001", "info": "x"}                  | true
            {"status": 3, "message": "leave at the door"}  | false
            {"id": 7, "code": "SPRING10", "message": "x"}  | false
            {"code": "SPRING10"}                           | false
            """)
    void mapIsJudgedByItsEntries(String json, boolean isFailure) throws IOException {
        assertThat(FailureResults.isFailure(new ObjectMapper().readValue(json, Map.class))).isEqualTo(isFailure);
    }

    @Test
    void jsonIsJudgedLikeAMap() throws Exception {
        String failure = "{\"code\": 500, \"msg\": \"sold out\"}";

        assertThat(FailureResults.isFailure(failure)).isTrue();
        assertThat(FailureResults.isFailure(failure.getBytes(StandardCharsets.UTF_8))).isTrue();
        assertThat(FailureResults.isFailure(new ObjectMapper().readTree(failure))).isTrue();
        assertThat(FailureResults.isFailure(failure.replace("500", "200"))).isFalse();
        assertThat(FailureResults.isFailure("{sold out")).isFalse();
    }

    @Test
    void objectIsJudgedByItsProperties() {
        assertThat(FailureResults.isFailure(new Response(409, "sold out"))).isTrue();
        assertThat(FailureResults.isFailure(new Response(0, "done"))).isFalse();
        assertThat(FailureResults.isFailure(new Fields())).isTrue();
        assertThat(FailureResults.isFailure(new Accessors())).isTrue();
        assertThat(FailureResults.isFailure("sold out")).isFalse();
    }

    @Test
    void optionalIsJudgedByItsValue() {
        assertThat(FailureResults.isFailure(Optional.of(new Response(409, "sold out")))).isTrue();
        assertThat(FailureResults.isFailure(Optional.of(new Response(0, "done")))).isFalse();
        assertThat(FailureResults.isFailure(Optional.empty())).isFalse();
    }

    @Test
    void setterIsNotCalled() {
        Fluent result = new Fluent();

        assertThat(FailureResults.isFailure(result)).isTrue();
        assertThat(result.getCode()).isEqualTo(500);
    }

    @ParameterizedTest
    @CsvSource({"1, 1, false", "1, 0, true", "*, 500, false"})
    void listedCodesReplaceTheUsualOnes(String listed, int code, boolean isFailure) {
        System.setProperty(Waiver.SUCCESS_CODES.property(), listed);
        try {
            assertThat(FailureResults.isFailure(new Response(code, ""))).isEqualTo(isFailure);
        } finally {
            System.clearProperty(Waiver.SUCCESS_CODES.property());
        }
    }
}
