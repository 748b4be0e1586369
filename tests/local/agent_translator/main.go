// Reads OTLP requests, one per line in base64, and prints what the Datadog Agent's translator makes of them.
package main

import (
	"bufio"
	"context"
	"encoding/base64"
	"encoding/json"
	"os"

	"github.com/DataDog/datadog-agent/pkg/opentelemetry-mapping-go/otlp/attributes"
	"github.com/DataDog/datadog-agent/pkg/opentelemetry-mapping-go/otlp/metrics"
	"github.com/DataDog/datadog-agent/pkg/util/quantile"
	"go.opentelemetry.io/collector/component"
	"go.opentelemetry.io/collector/pdata/pmetric"
	"go.opentelemetry.io/otel/metric/noop"
	"go.uber.org/zap"
)

type totals struct {
	metrics.Consumer `json:"-"`
	Count            float64 `json:"count"`
	P95              float64 `json:"p95,omitempty"`
}

func (t *totals) ConsumeTimeSeries(_ context.Context, _ *metrics.Dimensions, _ metrics.DataType, _ uint64, _ int64, value float64) {
	t.Count += value
}

func (t *totals) ConsumeSketch(_ context.Context, _ *metrics.Dimensions, _ uint64, _ int64, sketch *quantile.Sketch) {
	t.Count += float64(sketch.Basic.Cnt)
	t.P95 = sketch.Quantile(quantile.Default(), 0.95)
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func main() {
	settings := component.TelemetrySettings{Logger: zap.NewNop(), MeterProvider: noop.NewMeterProvider()}
	translator := must(metrics.NewDefaultTranslator(settings, must(attributes.NewTranslator(settings))))
	found := &totals{}
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		request := must((&pmetric.ProtoUnmarshaler{}).UnmarshalMetrics(must(base64.StdEncoding.DecodeString(lines.Text()))))
		must(translator.MapMetrics(context.Background(), request, found, nil))
	}
	os.Stdout.Write(must(json.Marshal(found)))
}
