package query

import (
	"strings"
	"testing"

	"kstate/model"
)

type sizedRow struct {
	name    string
	size    model.TopicSize
	unknown string
}

var sizedFields = Fields[sizedRow]{
	{Name: "name", Text: func(r sizedRow) string { return r.name }},
	{Name: "size", Size: func(r sizedRow) model.TopicSize { return r.size }, Unknown: func(r sizedRow) string { return r.unknown }},
}

func TestSizeFiltersUseOnlyWhatIsKnown(t *testing.T) {
	rows := []sizedRow{
		{name: "empty", size: model.TopicSize{Exact: true}},
		{name: "exact", size: model.TopicSize{Bytes: 1.05e9, Exact: true}},
		{name: "partial", size: model.TopicSize{Bytes: 2e9}},
		{name: "new", unknown: "not reported"},
	}
	for query, want := range map[string]string{ // a question mark follows the rows for which the answer is unknown
		"size=0":                           "empty new?",
		"size!=0B":                         "exact partial new?",
		"size>1GB":                         "exact partial new?",
		"SIZE > 1g":                        "exact partial new?",
		"size>1GiB":                        "partial new?",
		"size:1.05GB":                      "exact new?",
		"size<1500MB":                      "empty exact new?",
		"size<=3GB":                        "empty exact partial? new?",
		"size>=3GB":                        "partial? new?",
		"size>3GB size<1TB":                "partial? new?",
		"size>1GB exact":                   "exact",
		strings.Repeat("size>1000kB ", 70): "exact partial new?",
	} {
		matches, err := sizedFields.Compile(query)
		if err != nil {
			t.Fatalf("%s: %v", query, err)
		}
		unknown := sizedFields.Unknown(query)
		var got []string
		for _, r := range rows {
			if matches(r) {
				got = append(got, r.name)
			}
			if unknown(r) != "" {
				got = append(got, r.name+"?")
			}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s matches %q, want %q", query, got, want)
		}
	}
}

func TestSizeFiltersRejectBadAmounts(t *testing.T) {
	for _, query := range []string{"size>GB", "size>1XB", "size>1.2.3", "size>-1", "size>1iB", "size~1"} {
		if _, err := sizedFields.Compile(query); err == nil || !strings.Contains(err.Error(), "as in size>1GB") {
			t.Errorf("%s: %v", query, err)
		}
	}
}
