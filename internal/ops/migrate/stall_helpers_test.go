package migrate

import (
	"slices"
	"testing"

	"kstate/internal/testkit/texttest"
)

// A stallCase is a moment of a migration, and the status that kstate must show for it.
type stallCase struct {
	name       string
	moment     moment
	wantDanger Danger   // empty if all is well
	want       []string // phrases of the status, in order
	wantAbsent []string
}

func runStallCases(t *testing.T, tests []stallCase) {
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			// A danger counts only once a second check confirms it.
			seen := tt.moment.observation()
			firstCheck := StatusOf(seen)
			if len(firstCheck.Dangers) > 0 {
				t.Errorf("Dangers = %v after one check, want none", firstCheck.Dangers)
			}
			seen.suspectedEarlier = firstCheck.suspectedNow
			status := StatusOf(seen)

			var wantProblems []Danger
			if tt.wantDanger != "" {
				wantProblems = []Danger{tt.wantDanger}
				if got := status.summary("").Next; got != status.Next.String() {
					t.Errorf("next step on the dashboard = %q, want %q", got, status.Next.String())
				}
			}
			if got := status.Problems(); !slices.Equal(got, wantProblems) {
				t.Errorf("Problems() = %v, want %v", got, wantProblems)
			}
			text := statusOnOneLine(t, status)
			texttest.CheckInOrder(t, text, tt.want...)
			checkAbsent(t, text, tt.wantAbsent...)
		})
	}
}
