package query

import (
	"slices"
	"strings"
	"testing"

	"kstate/model/finding"
)

type sizedRow struct {
	name       string
	size       finding.TopicSize
	whyUnknown string
}

var sizedFields = Fields[sizedRow]{
	{Name: "name", Text: func(r sizedRow) string { return r.name }},
	{
		Name:    "size",
		Size:    func(r sizedRow) finding.TopicSize { return r.size },
		Unknown: func(r sizedRow) string { return r.whyUnknown },
	},
}

// A size that isn't exact is a lower bound. A query matches such a row only if the bound settles the
// question. If the true size could go either way, the result is unknown.
func TestSizeFiltersUseOnlyWhatIsKnown(t *testing.T) {
	rows := []sizedRow{
		{name: "empty", size: finding.TopicSize{Exact: true}},
		{name: "exact", size: finding.TopicSize{Bytes: 1.05e9, Exact: true}},
		{name: "partial", size: finding.TopicSize{Bytes: 2e9}},
		{name: "new", whyUnknown: "not reported"},
	}
	tests := []struct {
		query                    string
		wantMatches, wantUnknown string // names of rows, separated by spaces
	}{
		{query: "size=0", wantMatches: "empty", wantUnknown: "new"},
		{query: "size!=0B", wantMatches: "exact partial", wantUnknown: "new"},
		{query: "size>1GB", wantMatches: "exact partial", wantUnknown: "new"},
		{query: "SIZE > 1g", wantMatches: "exact partial", wantUnknown: "new"},
		{query: "size>1GiB", wantMatches: "partial", wantUnknown: "new"},
		{query: "size:1.05GB", wantMatches: "exact", wantUnknown: "new"},
		{query: "size<1500MB", wantMatches: "empty exact", wantUnknown: "new"},
		{query: "size<=3GB", wantMatches: "empty exact", wantUnknown: "partial new"},
		{query: "size>=3GB", wantUnknown: "partial new"},
		{query: "size>3GB size<1TB", wantUnknown: "partial new"},
		{query: "size>1GB exact", wantMatches: "exact"},
		{query: strings.Repeat("size>1000kB ", 70), wantMatches: "exact partial", wantUnknown: "new"},
	}
	for _, tt := range tests {
		matches := mustCompile(t, sizedFields, tt.query)
		whyUnknown := sizedFields.Unknown(tt.query)

		var gotMatches, gotUnknown []string
		for _, row := range rows {
			if matches(row) {
				gotMatches = append(gotMatches, row.name)
			}
			if whyUnknown(row) != "" {
				gotUnknown = append(gotUnknown, row.name)
			}
		}

		if !slices.Equal(gotMatches, strings.Fields(tt.wantMatches)) {
			t.Errorf("%s: got matches %v, want [%s]", tt.query, gotMatches, tt.wantMatches)
		}
		if !slices.Equal(gotUnknown, strings.Fields(tt.wantUnknown)) {
			t.Errorf("%s: got unknown rows %v, want [%s]", tt.query, gotUnknown, tt.wantUnknown)
		}
	}
}

func TestSizeFiltersRejectBadAmounts(t *testing.T) {
	const wantHint = "as in size>1GB"
	for _, query := range []string{"size>GB", "size>1XB", "size>1.2.3", "size>-1", "size>1iB", "size~1"} {
		if _, err := sizedFields.Compile(query); err == nil || !strings.Contains(err.Error(), wantHint) {
			t.Errorf("Compile(%q): got error %v, want one that contains %q", query, err, wantHint)
		}
	}
}
