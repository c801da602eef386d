package texttest

import "testing"

// A failureRecorder notes a failure instead of failing the test.
type failureRecorder struct {
	testing.TB
	failed bool
}

func (r *failureRecorder) Errorf(string, ...any) { r.failed = true }

func TestCheckInOrderRequiresEveryPhraseInItsPlace(t *testing.T) {
	const text = "broker 3 is down"
	tests := []struct {
		name        string
		phrases     []string
		wantFailure bool
	}{
		{name: "in order", phrases: []string{"broker", "down"}, wantFailure: false},
		{name: "out of order", phrases: []string{"down", "broker"}, wantFailure: true},
		{name: "one is missing", phrases: []string{"broker", "up"}, wantFailure: true},
		{name: "they overlap", phrases: []string{"broker 3", "3 is down"}, wantFailure: true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			recorder := &failureRecorder{TB: t}

			CheckInOrder(recorder, text, tt.phrases...)

			if recorder.failed != tt.wantFailure {
				t.Errorf("got failure = %v, want %v", recorder.failed, tt.wantFailure)
			}
		})
	}
}
