package whatif

import (
	"strings"
	"testing"
)

func TestReadStepsRefusesWhatItWouldMisread(t *testing.T) {
	wantErrByStep := map[string]string{
		`{"do":"broker_down","broker":null}`:                 `step 1: broker_down needs a "broker"`,
		`{"do":"broker_down","id":2}`:                        `step 1: broker_down needs a "broker"`,
		`{"do":"alter_partition","broker":1,"isr":[1,null]}`: `"steps.0.isr.1" cannot be null`,
		`{"do":"reassign","partitions":{"a.b-0":[null]}}`:    `"steps.0.partitions.a.b-0.0" cannot be null`,
		`{"do":"elect","partitions":null}`:                   `"steps.0.partitions" cannot be null`,
		`{"do":"balance"}]} {"steps":[{"do":"balance"}`:      "more text after the JSON object",
	}
	for step, wantErr := range wantErrByStep {
		_, err := ReadSteps(strings.NewReader(`{"steps":[` + step + `]}`))

		if err == nil || !strings.Contains(err.Error(), wantErr) {
			t.Errorf("%s: got the error %v, want one with %s", step, err, wantErr)
		}
	}
}

func TestReadStepsAcceptsNullThatHasMeaning(t *testing.T) {
	const text = `{"znodes":[{"data":null}],"steps":[
		{"do":"broker_down","broker":2},
		{"do":"create","path":"/a","data":null},
		{"do":"reassign","partitions":{"t.1-0":null}}]}`

	steps, err := ReadSteps(strings.NewReader(text))

	if err != nil || len(steps) != 3 || steps[0].Broker != 2 {
		t.Errorf("got %+v, %v; want three steps, the first for broker 2", steps, err)
	}
}
