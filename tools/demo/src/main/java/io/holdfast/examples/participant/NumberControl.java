package io.holdfast.examples.participant;

import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.server.AbstractHttpService;
import com.linecorp.armeria.server.ServiceRequestContext;

/** A number, initially 0, that the user of a running demo sets with a PUT request. Thread-safe. */
public final class NumberControl extends AbstractHttpService {
    private final String unit;
    private final int max;
    private volatile int value;

    public NumberControl(String unit, int max) {
        this.unit = unit;
        this.max = max;
    }

    public int value() {
        return value;
    }

    @Override
    protected HttpResponse doPut(ServiceRequestContext context, HttpRequest request) {
        return HttpResponse.of(request.aggregate().thenApply(body -> set(body.contentUtf8().strip())));
    }

    private HttpResponse set(String text) {
        if (!text.matches("[0-9]{1,9}") || Integer.parseInt(text) > max) {
            return HttpResponse.of(HttpStatus.BAD_REQUEST, MediaType.PLAIN_TEXT_UTF_8,
                    "invalid request body, allowed: an integer from 0 to " + max + " (" + unit + ")\n");
        }
        value = Integer.parseInt(text);
        return HttpResponse.of(text + " " + unit + "\n");
    }
}
