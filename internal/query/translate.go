package query

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// A translation holds the state for translating a query into an expr expression.
//
// A query is a sequence of terms and connectives. A term is a comparison, the name of a flag, or a
// word to search for. Each term becomes an expression on variables that stand for the row's fields.
// The connectives (and, or, not, their symbols, and brackets) are passed on for expr to parse, and
// "and" is inserted between adjacent operands. For example, `offline isr<3` becomes
//
//	(_offline) and (len(_isr) < 3)
type translation[R any] struct {
	fields    Fields[R]
	variables map[string]*Field[R] // the field behind each variable used so far
}

var (
	// connectivePattern matches a leading symbol, such as "(" or "&&", in its first group, or a
	// keyword in its second. A keyword must end there, so that "orders" doesn't match.
	connectivePattern = regexp.MustCompile(`^(?i:([()!]|&&|\|\|)|(and|or|not)(?:[\s(!]|$))`)
	// comparisonPattern matches a leading field name and operator, such as "isr <= " or "topic~".
	comparisonPattern = regexp.MustCompile(`^([a-zA-Z][a-zA-Z-]*)\s*(<=|>=|!=|==|[<>=:~])\s*`)
)

// translate returns the code for a query, which must not begin with a space.
func (t *translation[R]) translate(query string) (string, error) {
	var code []string
	afterOperand := false // the code so far ends with a term or a closing bracket
	for rest := query; rest != ""; rest = strings.TrimSpace(rest) {
		if connective, ok := leadingConnective(rest); ok {
			beginsOperand := connective == "(" || connective == "!" || connective == "not"
			if afterOperand && beginsOperand {
				code = append(code, "and")
			}
			code = append(code, connective)
			afterOperand = connective == ")"
			rest = rest[len(connective):]
			continue
		}

		term, afterTerm, err := t.term(rest)
		if err != nil {
			return "", err
		}
		if afterOperand {
			code = append(code, "and")
		}
		code = append(code, "("+term+")")
		afterOperand = true
		rest = afterTerm
	}
	return strings.Join(code, " "), nil
}

// leadingConnective returns the connective that text begins with, in lower case.
func leadingConnective(text string) (connective string, ok bool) {
	m := connectivePattern.FindStringSubmatch(text)
	if m == nil {
		return "", false
	}
	symbol, keyword := m[1], m[2]
	if symbol != "" {
		return symbol, true
	}
	return strings.ToLower(keyword), true
}

// term translates the term at the beginning of text, and returns the text that follows it.
func (t *translation[R]) term(text string) (code, rest string, err error) {
	if m := comparisonPattern.FindStringSubmatch(text); m != nil {
		name, op := m[1], m[2]
		value, rest := cutWord(text[len(m[0]):])
		code, err = t.comparison(name, op, value)
		return code, rest, err
	}

	word, rest := cutWord(text)
	quoted := text[0] == '"'
	if f := t.fields.Find(word); f != nil && f.Flag != nil && !quoted {
		return t.useVariable(f), rest, nil
	}

	// Any other word is searched for in the first field.
	code, err = t.compareText(&t.fields[0], ":", word)
	return code, rest, err
}

// cutWord splits text after its first word. A word is either in quotes, or extends to the next space
// or to a closing bracket that the word has not opened itself.
func cutWord(text string) (word, rest string) {
	if quoted, ok := strings.CutPrefix(text, `"`); ok {
		word, rest, _ = strings.Cut(quoted, `"`)
		return word, rest
	}

	depth := 0
	for i, r := range text {
		switch {
		case r == ' ', r == ')' && depth == 0:
			return text[:i], text[i:]
		case r == '(':
			depth++
		case r == ')':
			depth--
		}
	}
	return text, ""
}

// comparison translates a comparison of the named field with a value, as in isr<3.
func (t *translation[R]) comparison(name, op, value string) (string, error) {
	f := t.fields.Find(name)
	switch {
	case f == nil:
		return "", fmt.Errorf("there is no field %s; put text in quotes, or use: %s", name, strings.Join(t.fields.Names(), ", "))
	case f.Flag != nil:
		return "", fmt.Errorf("write %s or !%s, without a value", f.Name, f.Name)
	case value == "":
		return "", fmt.Errorf("%s%s needs a value", f.Name, op)
	}

	if op == "=" {
		op = "=="
	}
	switch {
	case f.Text != nil || f.Texts != nil:
		return t.compareText(f, op, value)
	case f.Size != nil:
		return t.compareSize(f, op, value)
	}
	return t.compareNumber(f, op, value)
}

// compareText translates a comparison of a Text or Texts field.
func (t *translation[R]) compareText(f *Field[R], op, value string) (string, error) {
	if err := f.checkValue(op, value); err != nil {
		return "", err
	}
	if f.Texts == nil {
		return textComparison(t.useVariable(f), op, value)
	}

	// One matching text is enough, but != requires all of them to differ. In expr, # stands for the
	// current element of the list.
	quantifier := "any"
	if op == "!=" {
		quantifier = "all"
	}
	code, err := textComparison("#", op, value)
	return fmt.Sprintf("%s(%s, %s)", quantifier, t.useVariable(f), code), err
}

// textComparison returns code that compares a string variable with value. The comparison ignores
// case, except with a regular expression.
func textComparison(variable, op, value string) (string, error) {
	if op == "~" {
		if _, err := regexp.Compile(value); err != nil {
			return "", fmt.Errorf("%s is not a regular expression", value)
		}
		return fmt.Sprintf("%s matches %q", variable, value), nil
	}
	if op == ":" {
		op = "contains"
	}
	return fmt.Sprintf("lower(%s) %s %q", variable, op, strings.ToLower(value)), nil
}

// compareNumber translates a comparison of a Number or Brokers field.
func (t *translation[R]) compareNumber(f *Field[R], op, value string) (string, error) {
	operand, ok := t.numericOperand(value)
	if !ok || op == "~" {
		return "", fmt.Errorf("%s needs a number, as in %s:3 or %s<3", f.Name, f.Name, f.Name)
	}

	// These comparisons are about the IDs in a list of brokers, instead of its length.
	switch {
	case op == ":" && f.Brokers != nil:
		return operand + " in " + t.useVariable(f), nil
	case f.One && op == "!=":
		return operand + " not in " + t.useVariable(f), nil
	case f.One:
		return fmt.Sprintf("any(%s, # %s %s)", t.useVariable(f), op, operand), nil
	}

	if op == ":" {
		op = "=="
	}
	return t.asNumber(f) + " " + op + " " + operand, nil
}

// numericOperand translates an integer, or the name of another numeric field, as in isr<replicas.
func (t *translation[R]) numericOperand(value string) (code string, ok bool) {
	if f := t.fields.Find(value); f != nil && (f.Number != nil || f.Brokers != nil) {
		return t.asNumber(f), true
	}

	// The limit keeps the number well within the integers that expr can parse.
	const maxBits = 63
	n, err := strconv.ParseInt(value, 10, maxBits)
	return strconv.FormatInt(n, 10), err == nil
}

// asNumber returns the code for the value of a Number field, or for the length of a Brokers field.
func (t *translation[R]) asNumber(f *Field[R]) string {
	if f.Brokers != nil {
		return "len(" + t.useVariable(f) + ")"
	}
	return t.useVariable(f)
}

// useVariable adds a variable for f to the translation and returns its name. The name has a prefix,
// because a field may have the same name as one of expr's keywords.
func (t *translation[R]) useVariable(f *Field[R]) string {
	name := "_" + strings.ReplaceAll(f.Name, "-", "_")
	t.variables[name] = f
	return name
}
