package model

import "testing"

// A ReleaseRange is the range of Kafka releases that a cluster may be running. If the range spans 3.7, it
// neither has nor lacks that version for certain.
func TestReleaseRange(t *testing.T) {
	var unknown ReleaseRange
	tests := []struct {
		name               string
		releases           ReleaseRange
		wantText           string
		wantHas, wantLacks bool // of version 3.7
	}{
		{name: "no bounds", releases: unknown, wantText: "0.11.0 to 3.9"},
		{name: "since 2.8", releases: unknown.Since(IBP_2_8_IV0), wantText: "2.8 to 3.9"},
		{name: "since 3.7", releases: unknown.Since(IBP_3_7_IV0), wantText: "3.7 to 3.9", wantHas: true},
		{
			name:      "both bounds",
			releases:  unknown.Since(IBP_2_8_IV0).Until(IBP_3_3_IV0),
			wantText:  "2.8 to 3.3",
			wantLacks: true,
		},
		{
			name:     "upgrade removes the upper bound",
			releases: unknown.Until(IBP_2_6_IV0).Since(IBP_2_8_IV0),
			wantText: "2.8 to 3.9",
		},
		{
			name:     "outdated upper bound is ignored",
			releases: unknown.Since(LatestIBP).Until(IBP_3_3_IV0),
			wantText: "3.9",
			wantHas:  true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			checkEqual(t, "String()", tt.releases.String(), tt.wantText)
			checkEqual(t, "Has(3.7)", tt.releases.Has(IBP_3_7_IV0), tt.wantHas)
			checkEqual(t, "Lacks(3.7)", tt.releases.Lacks(IBP_3_7_IV0), tt.wantLacks)
		})
	}
}
