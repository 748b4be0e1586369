// The service `billing` in Go, traced by dd-trace-go. See tests/local/clients/README.md.
package main

import (
	"fmt"
	"log"
	"log/slog"
	"net/http"
	"os"
	"sync/atomic"

	"github.com/DataDog/datadog-go/v5/statsd"
	httptrace "github.com/DataDog/dd-trace-go/contrib/net/http/v2"
	"github.com/DataDog/dd-trace-go/v2/ddtrace/ext"
	"github.com/DataDog/dd-trace-go/v2/ddtrace/tracer"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	if err := tracer.Start(); err != nil {
		log.Fatal(err)
	}
	logger := slog.New(slog.NewJSONHandler(os.Stdout, nil))
	metrics := must(statsd.New(""))
	client := httptrace.WrapClient(&http.Client{})
	var payments atomic.Int64

	mux := httptrace.NewServeMux()
	mux.HandleFunc("POST /pay", func(response http.ResponseWriter, request *http.Request) {
		ctx := request.Context()
		number := payments.Add(1)
		// There is no database: the span is made with the tracer's API.
		statement := fmt.Sprintf("UPDATE accounts SET paid = %d WHERE email = 'user%d@example.com'", number, number)
		query, _ := tracer.StartSpanFromContext(ctx, "postgres.query", tracer.ResourceName(statement),
			tracer.SpanType(ext.SpanTypeSQL), tracer.Tag(ext.SpanKind, ext.SpanKindClient))
		query.Finish()

		charge := os.Getenv("PROVIDER_URL") + "/charge?" + request.URL.RawQuery
		answer := must(client.Do(must(http.NewRequestWithContext(ctx, "GET", charge, nil))))
		answer.Body.Close()
		metrics.Incr("billing.payments", nil, 1)
		if answer.StatusCode != http.StatusOK {
			span, _ := tracer.SpanFromContext(ctx)
			logger.Error("the provider failed", "dd.trace_id", span.Context().TraceID(), "dd.span_id", fmt.Sprint(span.Context().SpanID()))
			metrics.Event(&statsd.Event{Title: "Payment failed — provider", Text: "Zahlung gestört", AlertType: statsd.Error})
			response.WriteHeader(http.StatusInternalServerError)
		}
	})
	log.Fatal(http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), mux))
}
