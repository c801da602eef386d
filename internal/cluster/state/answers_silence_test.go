package state

import "testing"

// A tunnel accepts connections even if it cannot pass them on. So a silent broker may be kstate's
// own problem, unless another broker has responded.
func TestSilenceMayBeOwnFailureUnlessAnotherBrokerResponds(t *testing.T) {
	tests := []struct {
		otherBroker Contact
		want        bool
	}{
		{otherBroker: Silent, want: true},
		{otherBroker: Answered, want: false},
	}
	for _, tt := range tests {
		silent := &BrokerAnswer{Contact: Silent}
		answers := BrokerAnswers{Brokers: map[int32]*BrokerAnswer{1: silent, 2: {Contact: tt.otherBroker}}}

		if got := answers.mayBeOwnFailure(silent); got != tt.want {
			t.Errorf("other broker %s: got mayBeOwnFailure %t, want %t", tt.otherBroker, got, tt.want)
		}
	}
}
