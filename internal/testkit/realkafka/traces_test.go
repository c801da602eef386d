package realkafka

import "testing"

func TestTracesOfReading(t *testing.T) {
	const handler = "\nsome.Exception\n\tat kafka.server.KafkaApis."
	for entry, want := range map[string]int{
		"ERROR Error while responding to offset request":                                  1,
		"ERROR Number of alive brokers '0' is too low":                                    1,
		"WARN something new" + handler + "$anonfun$handleDescribeProducersRequest$1":      1,
		"INFO something harmless" + handler + "handleDescribeConfigsRequest":              0,
		"ERROR something else" + handler + "handleProduceRequest":                         0,
		"WARN Unable to describe replica dirs" + handler + "handleDescribeLogDirsRequest": 0,
	} {
		const stamp = "[2026-01-02 03:04:05,678] "
		if have := TracesOfReading(stamp + "WARN before\n" + stamp + entry + "\n" + stamp + "INFO after\n"); len(have) != want {
			t.Errorf("%q: found %q", entry, have)
		}
	}
}
