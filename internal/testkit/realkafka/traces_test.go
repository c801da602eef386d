package realkafka

import "testing"

// Of the entries in a broker's log, only warnings and errors caused by read-only requests are reported.
func TestReadRequestErrorsAreFoundInBrokerLog(t *testing.T) {
	const (
		timestamp = "[2026-01-02 03:04:05,678] "
		thrownIn  = "\nsome.Exception\n\tat kafka.server.KafkaApis."
	)
	tests := []struct {
		name      string
		entry     string
		wantCount int
	}{
		{
			name:      "offset request error without a stack trace",
			entry:     "ERROR Error while responding to offset request",
			wantCount: 1,
		},
		{
			name:      "too few brokers for an internal topic",
			entry:     "ERROR Number of alive brokers '0' is too low",
			wantCount: 1,
		},
		{
			name:      "warning from a describe request",
			entry:     "WARN something new" + thrownIn + "$anonfun$handleDescribeProducersRequest$1",
			wantCount: 1,
		},
		{
			name:      "info from a describe request",
			entry:     "INFO something harmless" + thrownIn + "handleDescribeConfigsRequest",
			wantCount: 0,
		},
		{
			name:      "error from a produce request",
			entry:     "ERROR something else" + thrownIn + "handleProduceRequest",
			wantCount: 0,
		},
		{
			name:      "unavoidable warning about a failed log directory",
			entry:     "WARN Unable to describe replica dirs" + thrownIn + "handleDescribeLogDirsRequest",
			wantCount: 0,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			log := timestamp + "WARN before\n" + timestamp + tt.entry + "\n" + timestamp + "INFO after\n"
			if got := ReadRequestErrors(log); len(got) != tt.wantCount {
				t.Errorf("found %d entries, want %d: %q", len(got), tt.wantCount, got)
			}
		})
	}
}
