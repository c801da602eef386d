package command

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
)

func TestSubmissionWithinGetsOneReply(t *testing.T) {
	refusal := errors.New("refused")
	tests := []struct {
		name     string
		receiver func(s Submission, stop func())
		want     error
	}{
		{name: "accepted", receiver: func(s Submission, stop func()) { s.Reply(nil); stop() }},
		{name: "refused", receiver: func(s Submission, stop func()) { s.Reply(refusal); stop() }, want: refusal},
		{name: "never answered", receiver: func(_ Submission, stop func()) { stop() }, want: ErrClosed},
		{name: "answered late", receiver: func(s Submission, stop func()) { stop(); s.Reply(nil) }, want: ErrClosed},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var got []error
				s := Submission{Command: Pause{}, OnReply: func(refusal error) { got = append(got, refusal) }}
				ctx, stop := context.WithCancel(t.Context())

				tt.receiver(s.Within(ctx), stop)
				synctest.Wait()

				if want := []error{tt.want}; !slices.Equal(got, want) {
					t.Errorf("got the replies %v, want %v", got, want)
				}
			})
		})
	}
}
