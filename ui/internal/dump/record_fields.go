package dump

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"unicode"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/words"
)

// fieldsShown is the most lines of one list. A request may have 100,000 partitions.
const fieldsShown = 500

// FieldLines formats a request, event or response with one line per field and one line per list entry.
func FieldLines(v any) []line { return appendFields(nil, reflect.ValueOf(v), "") }

func appendFields(out []line, v reflect.Value, margin string) []line {
	for v.Kind() == reflect.Pointer || v.Kind() == reflect.Interface {
		if v.IsNil() {
			return out
		}
		v = v.Elem()
	}
	if v.Kind() != reflect.Struct {
		return out
	}
	t := v.Type()
	for i := range v.NumField() {
		f := v.Field(i)
		name := fieldName(t.Field(i).Name)
		text, plainValue := valueText(f)
		switch {
		case f.Kind() == reflect.Pointer && f.IsNil(): // not set
		case plainValue:
			out = append(out, line{{plain, margin}, {faint, canvas.Pad(name, FactWidth)}, {plain, text}})
		case t.Field(i).Anonymous:
			out = appendFields(out, f, margin)
		case f.Kind() == reflect.Slice:
			out = append(out, line{{plain, margin}, {faint, name + " (" + itoa(f.Len()) + ")"}})
			out = appendEntries(out, f, margin+"  ")
		default:
			out = append(out, line{{plain, margin}, {faint, name}})
			out = appendFields(out, f, margin+"  ")
		}
	}
	return out
}

func appendEntries(out []line, list reflect.Value, margin string) []line {
	for i := range list.Len() {
		if i == fieldsShown {
			return append(out, line{{plain, margin}, {faint, fmt.Sprintf("and %d more", list.Len()-i)}})
		}
		out = append(out, append(line{{plain, margin}}, entrySpans(nil, list.Index(i))...))
	}
	return out
}

// entrySpans shows an entry of a list in one line: its subject first, then its fields.
func entrySpans(out line, v reflect.Value) line {
	for v.Kind() == reflect.Pointer || v.Kind() == reflect.Interface {
		if v.IsNil() {
			return append(out, span{faint, "none"})
		}
		v = v.Elem()
	}
	if text, ok := valueText(v); ok {
		return append(out, span{strong, text})
	}
	if v.Kind() != reflect.Struct {
		return append(out, span{plain, fmt.Sprint(v.Interface())})
	}
	for i := range v.NumField() {
		f := v.Type().Field(i)
		text, ok := valueText(v.Field(i))
		switch {
		case ok && f.Anonymous:
			out = append(out, span{strong, text})
		case ok && f.Name == "Leadership" && !v.Field(i).IsNil(): // its text already begins with a name
			out = append(out, span{plain, "  " + text})
		case ok, v.Field(i).Kind() == reflect.Slice:
			gap := "  "
			if len(out) == 0 {
				gap = ""
			}
			if !ok {
				text = listText(v.Field(i))
			}
			out = append(out, span{faint, gap + fieldName(f.Name) + " "}, span{plain, text})
		default:
			out = entrySpans(out, v.Field(i))
		}
	}
	return out
}

// listText is a list within an entry.
func listText(list reflect.Value) string {
	parts := make([]string, list.Len())
	for i := range parts {
		text, ok := valueText(list.Index(i))
		if !ok {
			text = fmt.Sprint(list.Index(i).Interface())
		}
		parts[i] = text
	}
	return strings.Join(parts, ", ")
}

// valueText is a value in a few words. It is false if the value has fields of its own.
func valueText(v reflect.Value) (string, bool) {
	switch x := v.Interface().(type) {
	case model.TopicPartition:
		if x.Topic == "" { // the topic is given by its id
			return "partition " + itoa(x.Partition), true
		}
		return x.String(), true
	case model.Replica:
		return x.String(), true
	case model.Uuid:
		return words.IDText(x), true
	case model.Endpoint:
		return x.String(), true
	case model.ReplicaAssignment:
		return words.AssignmentText(x), true
	case *model.ReplicaAssignment:
		if x == nil {
			return "none", true
		}
		return words.AssignmentText(*x), true
	case *model.LeaderIsrAndControllerEpoch:
		if x == nil {
			return "none", true
		}
		return words.RecordText(x), true
	case []int32:
		return model.IDsOrNone(x), true
	case bool:
		return model.YesNo(x), true
	case string:
		return words.OrNone(x), true
	case error:
		return x.Error(), true
	}
	switch v.Kind() {
	case reflect.String: // a named type
		return words.OrNone(v.String()), true
	case reflect.Slice:
		return "none", v.Len() == 0
	case reflect.Map:
		return mapText(v), true
	case reflect.Pointer, reflect.Interface:
		return "none", v.IsNil()
	case reflect.Struct:
		return "", false
	}
	return fmt.Sprint(v.Interface()), true // numbers, and names of states, errors and kinds
}

func mapText(v reflect.Value) string {
	parts := map[string]string{}
	for _, k := range v.MapKeys() {
		parts[fmt.Sprint(k.Interface())] = fmt.Sprint(v.MapIndex(k).Interface())
	}
	var out []string
	for _, k := range slices.Sorted(maps.Keys(parts)) {
		out = append(out, k+"="+parts[k])
	}
	return words.OrNone(strings.Join(out, " "))
}

// fieldName is the name of a field in words: LeaderEpoch becomes "leader epoch". Names of
// requests stay as they are.
func fieldName(s string) string {
	switch s {
	case "TopicPartition":
		return "partition"
	case "LeaderAndIsr", "UpdateMetadata", "StopReplica":
		return s
	}
	var words []string
	from := 0
	r := []rune(s)
	for i := 1; i <= len(r); i++ {
		if i == len(r) || unicode.IsUpper(r[i]) && (unicode.IsLower(r[i-1]) || i+1 < len(r) && unicode.IsLower(r[i+1])) {
			word := string(r[from:i])
			if word != strings.ToUpper(word) || len(word) == 1 {
				word = strings.ToLower(word)
			}
			words, from = append(words, word), i
		}
	}
	return strings.Join(words, " ")
}

const FactWidth = 17
