package kafkalog

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/util/userfile"
	"kstate/model"
)

// fields holds one record of a structured log (JSON, logfmt or CSV), keyed by lowercase name. Nested
// objects are flattened with dots, as in "host.name". Each format is first parsed into fields, which
// the entry method then interprets.
type fields map[string]string

// The field names that log4j's layouts, Docker, journald and the log collectors use, in order of
// preference.
var (
	messageNames = []string{"message", "log", "msg", "_raw", "line", "textpayload", "short_message", "content", "body", "@message", "text"}
	timeNames    = []string{"timemillis", "@timestamp", "timestamp", "time", "_time", "ts", "date", "datetime", "timegenerated", "__realtime_timestamp"}
	levelNames   = []string{"level", "log.level", "loglevel", "log_level", "severity", "severity_text", "priority", "status"}
	loggerNames  = []string{"logger", "logger_name", "loggername", "log.logger", "kafka.log.class"}
	originNames  = []string{"kubernetes.pod_name", "kubernetes.pod.name", "pod", "container_name", "container.name", "source_host", "host.name", "hostname", "_hostname", "host"}
)

// dockerChunk is the length at which Docker splits a line.
const dockerChunk = 16 << 10

// entry converts the record to an entry. The message field may hold Kafka's bare message, Kafka's
// whole line, or JSON again. The other fields supply what the message lacks.
func (f fields) entry() entry {
	message, moreLines, hasNewline := strings.Cut(userfile.Plain(f.first(messageNames)), "\n")
	message = normalize(message)
	if !hasNewline && len(f["log"]) == dockerChunk {
		message = wholeWords(message)
	}

	e := parseWithTrace(message)
	if inner, _ := parseJSON(message); len(inner) == 1 {
		e = inner[0].entry()
	}

	recordTime := f.time()
	recordLevel, recordHasLevel := f.level()
	startsWithLevel := e.hasLevel && strings.TrimLeft(e.origin, "[") == ""
	isBare := !e.time.isSet() && !startsWithLevel && recordHasLevel
	switch {
	case isBare:
		e = entry{time: recordTime, level: recordLevel, hasLevel: true, bare: true}
		e.text = e.consumeTail(message)
		// Filebeat moves the message's bracketed prefix to a field of its own.
		if prefix := f["kafka.log.component"]; prefix != "" && prefix != "unknown" {
			e.text = "[" + prefix + "] " + e.text
		}
	case !e.time.isSet():
		e.time = recordTime
	case recordTime.hasZone() && !e.outerTime.hasZone():
		e.outerTime = recordTime
	}

	if e.level >= model.Warn && e.exception.first == "" {
		e.exception = f.exception(moreLines)
	}
	e.logger = cmp.Or(e.logger, f.first(loggerNames))
	e.origin = cmp.Or(f.first(originNames), e.origin)
	return e
}

// first returns the first non-empty value among the named fields, or "".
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
	if t := parseTimeField(f["date"] + " " + f["time"]); t.isSet() {
		return t
	}
	for _, name := range timeNames {
		if t := parseTimeField(f[name]); t.isSet() {
			return t
		}
	}
	return stamp{}
}

// syslogLevels translates GELF's numeric levels. It isn't used for journald, which gives level 6 to
// all of stdout.
var syslogLevels = map[string]string{"0": "FATAL", "1": "FATAL", "2": "FATAL", "3": "ERROR", "4": "WARN", "5": "INFO", "6": "INFO", "7": "DEBUG"}

func (f fields) level() (level model.Level, ok bool) {
	name := strings.ToUpper(strings.TrimSpace(f.first(levelNames)))
	isGELF := f["short_message"] != ""
	if isGELF {
		name = cmp.Or(syslogLevels[name], name)
	}
	level, ok = levels[name]
	return level, ok
}

// parseJSON returns the records in a line of JSON. An export may have many in one line, and docker or
// kubectl may have put a prefix before it. If the JSON is incomplete or has no message, found is nil
// but isJSON is true.
func parseJSON(line string) (found []fields, isJSON bool) {
	start := strings.Index(truncate(line, maxHeadBytes), "{")
	if start < 0 || !strings.HasPrefix(strings.TrimLeft(line[start+1:], " \n"), `"`) {
		return nil, false
	}
	prefix := line[:start]
	if parsePattern(prefix).text != prefix { // the JSON is only quoted in a log4j message
		return nil, false
	}
	if prefix == "[" { // the object is the first of an array
		prefix = ""
	}

	value, err := decodeJSON(line[len(prefix):])
	if err != nil {
		return nil, true
	}

	found = objectsIn(value, nil)
	for _, f := range found {
		f["host"] = cmp.Or(f["host"], prefix)
	}
	return found, true
}

// objectsIn appends to found the outermost objects in a JSON value that have a message.
func objectsIn(value any, found []fields) []fields {
	switch v := value.(type) {
	case []any:
		for _, element := range v {
			found = objectsIn(element, found)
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

		// An envelope around a single record may hold that record's time or level.
		if inner := found[before:]; len(inner) == 1 {
			maps.Copy(f, inner[0])
			inner[0] = f
		}
	}
	return found
}

// lokiLines converts a stream in a response from Loki's API. Each value is a time and a line.
func lokiLines(labels any, values []any) (found []fields) {
	origin := fmt.Sprint(labels)
	for _, value := range values {
		if pair, _ := value.([]any); len(pair) >= 2 {
			found = append(found, fields{"ts": fmt.Sprint(pair[0]), "line": fmt.Sprint(pair[1]), "host": origin})
		}
	}
	return found
}

// deepestField is the most parts that a useful name has, as in kafka.log.trace.class.
const deepestField = 4

// add flattens a JSON object into f, putting prefix before each name.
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
			depth := strings.Count(name, ".") + 1
			if strings.HasSuffix(name, ".cause") {
				f[rootCauseName] = rootCauseOf(v)
			} else if depth < deepestField {
				f.add(name+".", v)
			}
		}
	}
}

// textOfBytes decodes an array of byte values, which is how journald exports a message with color
// codes. It returns "" for any other array.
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

// parseLogfmt parses a non-empty line such as level=info msg="...". It returns nil unless the line
// consists of such pairs and one of them is a message.
func parseLogfmt(line string) fields {
	if !isLetter(line[0]) {
		return nil
	}

	f := fields{}
	for line != "" {
		name, rest, ok := strings.Cut(line, "=")
		if !ok || strings.Contains(name, " ") {
			return nil
		}

		value, _, _ := strings.Cut(rest, " ")
		length := len(value)
		if quoted, err := strconv.QuotedPrefix(rest); err == nil && rest[0] == '"' {
			value, _ = strconv.Unquote(quoted)
			length = len(quoted)
		}
		f[strings.ToLower(name)] = value
		line = strings.TrimLeft(rest[length:], " ")
	}

	if f.first(messageNames) == "" {
		return nil
	}
	return f
}
