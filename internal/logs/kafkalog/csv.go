package kafkalog

import (
	"encoding/csv"
	"slices"
	"strings"
)

// A table parses the rows of a log that was exported as CSV.
type table struct {
	comma   rune
	columns []string
	pending string // the start of a row whose quoted field continues on the next line, or ""
}

// parseCSVHeader returns a table if line is a CSV header with a message column, or else nil.
func parseCSVHeader(line string) *table {
	if isTimedLine(line) {
		return nil
	}

	isMessageColumn := func(name string) bool { return slices.Contains(messageNames, name) }
	for _, comma := range ",;\t" {
		t := &table{comma: comma}
		for _, name := range t.split(strings.ToLower(line)) {
			t.columns = append(t.columns, strings.TrimPrefix(strings.TrimSpace(name), "_source."))
		}
		if slices.ContainsFunc(t.columns, isMessageColumn) {
			return t
		}
	}
	return nil
}

// addLine adds a line and reports whether it completes a row. If so, it returns the row's fields, or
// nil if the row doesn't match the header. Of a row that spans several lines, as with a stack trace,
// it keeps the first line, the last line and the lines that name exceptions.
func (t *table) addLine(line string) (f fields, complete bool) {
	// An odd number of quotes opens or closes a field that spans lines.
	oddQuotes := strings.Count(line, `"`)%2 == 1
	continuesRow := t.pending != ""
	switch {
	case !continuesRow && oddQuotes:
		t.pending = line
		return nil, false
	case continuesRow && !oddQuotes:
		if len(t.pending) < maxTextBytes && matchException(line) != nil {
			t.pending += "\n" + line
		}
		return nil, false
	case continuesRow:
		line = t.pending + "\n" + line
		t.pending = ""
	}

	values := t.split(line)
	if len(values) != len(t.columns) {
		return nil, true
	}
	f = fields{}
	for i, value := range values {
		f[t.columns[i]] = value
	}
	return f, true
}

func (t *table) split(row string) []string {
	r := csv.NewReader(strings.NewReader(row))
	r.Comma = t.comma
	r.LazyQuotes = true
	r.TrimLeadingSpace = t.comma != '\t'
	values, _ := r.Read()
	return values
}
