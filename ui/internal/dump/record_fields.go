package dump

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"unicode"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/words"
)

// LabelWidth is the width of the label column in lines that consist of a label and a value.
const LabelWidth = 17

// maxListEntries is the most entries that are shown of one list. A request may have 100,000 partitions.
const maxListEntries = 500

// FieldLines formats a request, event or response with one line per field and one line per list
// entry. It finds the fields by reflection. The result looks like this:
//
//	controller epoch 3
//	entries (2)
//	  orders-0  leader epoch 5  delete yes
//	  orders-1  leader epoch 2  delete yes
func FieldLines(v any) []line { return appendFields(nil, reflect.ValueOf(v), "") }

// appendFields appends the lines for the fields of struct v, each prefixed with indent. It appends
// nothing if v is nil or isn't a struct.
func appendFields(lines []line, v reflect.Value, indent string) []line {
	v, ok := dereference(v)
	if !ok || v.Kind() != reflect.Struct {
		return lines
	}

	for i := range v.NumField() {
		field := v.Type().Field(i)
		value := v.Field(i)
		if value.Kind() == reflect.Pointer && value.IsNil() {
			continue
		}

		label := fieldLabel(field.Name)
		shown, isSimple := simpleText(value)
		switch {
		case isSimple:
			lines = append(lines, line{{plain, indent}, {faint, canvas.Pad(label, LabelWidth)}, {plain, shown}})
		case field.Anonymous:
			lines = appendFields(lines, value, indent)
		case value.Kind() == reflect.Slice:
			lines = append(lines, line{{plain, indent}, {faint, label + " (" + text.Itoa(value.Len()) + ")"}})
			lines = appendEntries(lines, value, indent+"  ")
		default:
			lines = append(lines, line{{plain, indent}, {faint, label}})
			lines = appendFields(lines, value, indent+"  ")
		}
	}
	return lines
}

// dereference follows pointers and interfaces to the value behind them. It returns false if one is nil.
func dereference(v reflect.Value) (reflect.Value, bool) {
	for v.Kind() == reflect.Pointer || v.Kind() == reflect.Interface {
		if v.IsNil() {
			return v, false
		}
		v = v.Elem()
	}
	return v, true
}

// appendEntries appends one line for each entry of a list, up to maxListEntries.
func appendEntries(lines []line, list reflect.Value, indent string) []line {
	for i := range list.Len() {
		if i == maxListEntries {
			return append(lines, line{{plain, indent}, {faint, fmt.Sprintf("and %d more", list.Len()-i)}})
		}
		entry := appendInline(nil, list.Index(i))
		lines = append(lines, append(line{{plain, indent}}, entry...))
	}
	return lines
}

// appendInline appends a list entry to the single line l. The fields of nested structs are flattened.
func appendInline(l line, v reflect.Value) line {
	v, ok := dereference(v)
	if !ok {
		return append(l, span{faint, "none"})
	}
	if text, isSimple := simpleText(v); isSimple {
		return append(l, span{strong, text})
	}
	if v.Kind() != reflect.Struct {
		return append(l, span{plain, fmt.Sprint(v.Interface())})
	}

	for i := range v.NumField() {
		field := v.Type().Field(i)
		value := v.Field(i)
		text, isSimple := simpleText(value)
		switch {
		case isSimple && field.Anonymous:
			// An embedded value, such as a TopicPartition, names what the entry is about.
			l = append(l, span{strong, text})
		case isSimple && field.Name == "Leadership" && !value.IsNil():
			// This text labels its own parts, as in "leader 1, ISR 1,2".
			l = append(l, span{plain, "  " + text})
		case isSimple:
			l = appendLabelled(l, field.Name, text)
		case value.Kind() == reflect.Slice:
			l = appendLabelled(l, field.Name, listText(value))
		default:
			l = appendInline(l, value)
		}
	}
	return l
}

// appendLabelled appends a field's label and text to l, with a gap after any earlier text.
func appendLabelled(l line, fieldName, text string) line {
	gap := "  "
	if len(l) == 0 {
		gap = ""
	}
	return append(l, span{faint, gap + fieldLabel(fieldName) + " "}, span{plain, text})
}

// listText formats a list that is nested in a list entry, separating its items with commas.
func listText(list reflect.Value) string {
	items := make([]string, list.Len())
	for i := range items {
		text, isSimple := simpleText(list.Index(i))
		if !isSimple {
			text = fmt.Sprint(list.Index(i).Interface())
		}
		items[i] = text
	}
	return strings.Join(items, ", ")
}

// simpleText formats a value that can be shown in a few words. It returns false for any other
// value, which the caller must break down into fields or entries.
func simpleText(v reflect.Value) (shown string, isSimple bool) {
	switch value := v.Interface().(type) {
	case model.TopicPartition:
		if value.Topic == "" { // the topic is identified by its ID instead
			return "partition " + text.Itoa(value.Partition), true
		}
		return value.String(), true
	case model.Replica:
		return value.String(), true
	case model.Uuid:
		return words.IDText(value), true
	case model.Endpoint:
		return value.String(), true
	case model.ReplicaAssignment:
		return words.AssignmentText(value), true
	case *model.ReplicaAssignment:
		if value == nil {
			return "none", true
		}
		return words.AssignmentText(*value), true
	case *model.LeaderIsrAndControllerEpoch:
		if value == nil {
			return "none", true
		}
		return words.LeaderAndISRText(value), true
	case []int32:
		return model.IDsOrNone(value), true
	case bool:
		return model.YesNo(value), true
	case string:
		return words.OrNone(value), true
	case error:
		return value.Error(), true
	}

	// The type has no format of its own, so go by its kind. Slices and pointers are simple only if
	// they are empty.
	switch v.Kind() {
	case reflect.String:
		return words.OrNone(v.String()), true
	case reflect.Slice:
		return "none", v.Len() == 0
	case reflect.Map:
		return mapText(v), true
	case reflect.Pointer, reflect.Interface:
		return "none", v.IsNil()
	case reflect.Struct:
		return "", false
	default:
		// This covers numbers, and enums such as states and error codes, which print their names.
		return fmt.Sprint(v.Interface()), true
	}
}

// mapText formats a map as "a=1 b=2", sorted by the text of its keys.
func mapText(v reflect.Value) string {
	values := map[string]string{}
	for _, key := range v.MapKeys() {
		values[fmt.Sprint(key.Interface())] = fmt.Sprint(v.MapIndex(key).Interface())
	}

	var pairs []string
	for _, key := range slices.Sorted(maps.Keys(values)) {
		pairs = append(pairs, key+"="+values[key])
	}
	return words.OrNone(strings.Join(pairs, " "))
}

// fieldLabel turns a Go field name into words: LeaderEpoch becomes "leader epoch", and TopicID
// becomes "topic ID". The names of Kafka's requests stay as they are.
func fieldLabel(name string) string {
	switch name {
	case "TopicPartition":
		return "partition"
	case "LeaderAndIsr", "UpdateMetadata", "StopReplica":
		return name
	}

	var parts []string
	runes := []rune(name)
	start := 0
	for end := 1; end <= len(runes); end++ {
		if end < len(runes) && !startsWord(runes, end) {
			continue
		}

		word := string(runes[start:end])
		isAcronym := len(word) > 1 && word == strings.ToUpper(word)
		if !isAcronym {
			word = strings.ToLower(word)
		}
		parts = append(parts, word)
		start = end
	}
	return strings.Join(parts, " ")
}

// startsWord reports whether a new word starts at index i > 0 of a CamelCase name. That is the case
// for a capital next to a lower-case letter, such as the I and the V of "AddISRVersion".
func startsWord(name []rune, i int) bool {
	followsLower := unicode.IsLower(name[i-1])
	precedesLower := i+1 < len(name) && unicode.IsLower(name[i+1])
	return unicode.IsUpper(name[i]) && (followsLower || precedesLower)
}
