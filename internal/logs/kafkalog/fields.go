package kafkalog

import (
	"cmp"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/util/userfile"
	"kstate/model"
)

// fields holds the values of a JSON object or CSV row, keyed by lowercase name. Nested objects are
// flattened with dots, as in "host.name".
type fields map[string]string

// What log4j's layouts, Docker, journald and the collectors call things. The first that is there counts.
var (
	messageNames = []string{"message", "log", "msg", "_raw", "line", "textpayload", "short_message", "content", "body", "@message", "text"}
	timeNames    = []string{"timemillis", "@timestamp", "timestamp", "time", "_time", "ts", "date", "datetime", "timegenerated", "__realtime_timestamp"}
	levelNames   = []string{"level", "log.level", "loglevel", "log_level", "severity", "severity_text", "priority", "status"}
	loggerNames  = []string{"logger", "logger_name", "loggername", "log.logger", "kafka.log.class"}
	originNames  = []string{"kubernetes.pod_name", "kubernetes.pod.name", "pod", "container_name", "container.name", "source_host", "host.name", "hostname", "_hostname", "host"}
)

func (f fields) first(names []string) string {
	for _, name := range names {
		if value := f[name]; value != "" {
			return value
		}
	}
	return ""
}

func (f fields) time() stamp {
	if seconds := f["instant.epochsecond"]; seconds != "" { // log4j 2
		nanos, _ := strconv.Atoi(f["instant.nanoofsecond"])
		return parseTimeField(fmt.Sprintf("%s.%09d", seconds, nanos))
	}
	if t := parseTimeField(f["date"] + " " + f["time"]); t.wall != 0 {
		return t
	}
	for _, name := range timeNames {
		if t := parseTimeField(f[name]); t.wall != 0 {
			return t
		}
	}
	return stamp{}
}

// syslogLevels are those that GELF has as numbers. journald's say nothing: all of stdout has 6.
var syslogLevels = map[string]string{"0": "FATAL", "1": "FATAL", "2": "FATAL", "3": "ERROR", "4": "WARN", "5": "INFO", "6": "INFO", "7": "DEBUG"}

func (f fields) level() (level model.Level, ok bool) {
	name := strings.ToUpper(strings.TrimSpace(f.first(levelNames)))
	if f["short_message"] != "" {
		name = cmp.Or(syslogLevels[name], name)
	}
	level, ok = levels[name]
	return level, ok
}

// dockerChunk is where Docker splits a line.
const dockerChunk = 16 << 10

// entry reads fields whose message is Kafka's bare message, its whole line, or JSON again.
func (f fields) entry() entry {
	message, further, ended := strings.Cut(userfile.Plain(f.first(messageNames)), "\n")
	if message = normalize(message); !ended && len(f["log"]) == dockerChunk {
		message = wholeWords(message)
	}
	level, leveled := f.level()
	e := parseWithTrace(message)
	if inner, _ := parseJSON(message); len(inner) == 1 {
		e = inner[0].entry()
	}
	switch t := f.time(); {
	case e.time.wall == 0 && leveled && !(e.hasLevel && strings.TrimLeft(e.origin, "[") == ""):
		e = entry{time: t, level: level, hasLevel: true, bare: true}
		e.text = e.consumeTail(message)
		if head := f["kafka.log.component"]; head != "" && head != "unknown" { // Filebeat takes it off the message
			e.text = "[" + head + "] " + e.text
		}
	case e.time.wall == 0:
		e.time = t
	case t.hasZone() && !e.outer.hasZone():
		e.outer = t
	}
	if e.level >= model.Warn && e.exception.first == "" {
		e.exception = f.exception(further)
	}
	e.logger = cmp.Or(e.logger, f.first(loggerNames))
	e.origin = cmp.Or(f.first(originNames), e.origin)
	return e
}

// parseJSON returns the objects with a message, of which an export may have many in one line. A
// prefix of docker or kubectl may come before it.
func parseJSON(line string) (found []fields, isJSON bool) {
	i := strings.Index(line[:min(len(line), maxHeadBytes)], "{")
	if i < 0 || !strings.HasPrefix(strings.TrimLeft(line[i+1:], " \n"), `"`) || parsePattern(line[:i]).text != line[:i] {
		return nil, false
	}
	if line[:i] == "[" {
		i = 0
	}
	d := json.NewDecoder(strings.NewReader(line[i:]))
	d.UseNumber()
	var value any
	if d.Decode(&value) != nil {
		return nil, true
	}
	found = objectsIn(value, nil)
	for _, f := range found {
		f["host"] = cmp.Or(f["host"], line[:i])
	}
	return found, true
}

// objectsIn adds the outermost objects that have a message.
func objectsIn(value any, found []fields) []fields {
	switch v := value.(type) {
	case []any:
		for _, x := range v {
			found = objectsIn(x, found)
		}
	case map[string]any:
		f := fields{}
		f.add("", v)
		if f.first(messageNames) != "" {
			return append(found, f)
		}
		if values, ok := v["values"].([]any); ok && v["stream"] != nil {
			return append(found, lokiLines(v["stream"], values)...)
		}
		before := len(found)
		for _, name := range slices.Sorted(maps.Keys(v)) {
			found = objectsIn(v[name], found)
		}
		if inner := found[before:]; len(inner) == 1 { // an envelope may have the time or the level
			maps.Copy(f, inner[0])
			inner[0] = f
		}
	}
	return found
}

// lokiLines reads a stream in an answer of Loki's API: each value is a time and a line.
func lokiLines(labels any, values []any) (found []fields) {
	origin := fmt.Sprint(labels)
	for _, value := range values {
		if pair, _ := value.([]any); len(pair) >= 2 {
			found = append(found, fields{"ts": fmt.Sprint(pair[0]), "line": fmt.Sprint(pair[1]), "host": origin})
		}
	}
	return found
}

// textOfBytes reads a message of journald, which has one with colours as numbers.
func textOfBytes(values []any) string {
	text := make([]byte, len(values))
	for i, value := range values {
		number, _ := value.(json.Number)
		b, err := strconv.ParseUint(number.String(), 10, 8)
		if err != nil {
			return ""
		}
		text[i] = byte(b)
	}
	return string(text)
}

// parseLogfmt reads a line such as level=info msg="...". It is nil unless all of it is pairs, and one
// is a message.
func parseLogfmt(line string) (f fields) {
	if !isLetter(line[0]) {
		return nil
	}
	for f = (fields{}); line != ""; line = strings.TrimLeft(line, " ") {
		name, rest, ok := strings.Cut(line, "=")
		if !ok || strings.Contains(name, " ") {
			return nil
		}
		value, _, _ := strings.Cut(rest, " ")
		line = rest[len(value):]
		if quoted, err := strconv.QuotedPrefix(rest); err == nil && rest[0] == '"' {
			value, _ = strconv.Unquote(quoted)
			line = rest[len(quoted):]
		}
		f[strings.ToLower(name)] = value
	}
	if f.first(messageNames) == "" {
		return nil
	}
	return f
}

// deepestField is that of kafka.log.trace.class.
const deepestField = 4

func (f fields) add(prefix string, object map[string]any) {
	for name, value := range object {
		name = prefix + strings.ToLower(name)
		switch v := value.(type) {
		case string:
			f[name] = v
		case json.Number:
			f[name] = v.String()
		case []any:
			if name == "message" {
				f[name] = textOfBytes(v)
			}
		case map[string]any:
			if strings.HasSuffix(name, ".cause") {
				f[rootCauseName] = rootCauseOf(v)
			} else if strings.Count(name, ".")+1 < deepestField {
				f.add(name+".", v)
			}
		}
	}
}

// A table parses the rows of a log that was exported as CSV.
type table struct {
	comma   rune
	columns []string
	pending string // the start of a row whose quoted field continues on the next line
}

// parseCSVHeader is nil unless the line is a header.
func parseCSVHeader(line string) *table {
	if parsePattern(line).time.wall != 0 {
		return nil
	}
	for _, comma := range ",;\t" {
		t := &table{comma: comma}
		for _, name := range t.split(strings.ToLower(line)) {
			t.columns = append(t.columns, strings.TrimPrefix(strings.TrimSpace(name), "_source."))
		}
		if slices.ContainsFunc(t.columns, func(name string) bool { return slices.Contains(messageNames, name) }) {
			return t
		}
	}
	return nil
}

func (t *table) split(row string) []string {
	r := csv.NewReader(strings.NewReader(row))
	r.Comma, r.LazyQuotes, r.TrimLeadingSpace = t.comma, true, t.comma != '\t'
	values, _ := r.Read()
	return values
}

// addLine takes a line. Of a field with several lines, such as a stack trace, only the first and the exceptions are kept.
// whole is false while the row goes on, and f is nil if it does not fit the header.
func (t *table) addLine(line string) (f fields, whole bool) {
	odd := strings.Count(line, `"`)%2 == 1
	switch {
	case t.pending == "" && odd:
		t.pending = line
		return nil, false
	case t.pending != "" && !odd:
		if len(t.pending) < maxTextBytes && matchException(line) != nil {
			t.pending += "\n" + line
		}
		return nil, false
	case t.pending != "":
		line, t.pending = t.pending+"\n"+line, ""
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
