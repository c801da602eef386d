package znode

import (
	"math"
	"strconv"
)

// This file holds the part of the JSON parser that reads numbers. A number has an integer part,
// which may be followed by a fraction and an exponent, as in -12.5e+3.

// maxJSONNumberLength is Jackson's StreamReadConstraints.DEFAULT_MAX_NUM_LEN.
const maxJSONNumberLength = 1000

func (p *jsonParser) parseNumber(n *jsonNode) *jsonSyntaxError {
	start := p.pos
	p.accept('-')

	startsWithZero := p.peek() == '0'
	integerDigits := p.skipDigits()
	if integerDigits == 0 {
		return p.errorf("expected a digit, found %s", p.describeNext())
	}
	if startsWithZero && integerDigits > 1 {
		return p.errorf("a number has leading zeros")
	}

	fractionDigits := 0
	if p.accept('.') {
		fractionDigits = p.skipDigits()
		if fractionDigits == 0 {
			return p.errorf("expected a digit after the point, found %s", p.describeNext())
		}
	}

	exponentDigits := 0
	if p.accept('e') || p.accept('E') {
		if c := p.peek(); c == '+' || c == '-' {
			p.pos++
		}
		exponentDigits = p.skipDigits()
		if exponentDigits == 0 {
			return p.errorf("expected a digit in the exponent, found %s", p.describeNext())
		}
	}

	if integerDigits+fractionDigits+exponentDigits > maxJSONNumberLength {
		return p.errorf("a number has more than %d digits", maxJSONNumberLength)
	}

	if fractionDigits > 0 || exponentDigits > 0 {
		n.kind = jsonDouble
	} else {
		n.kind, n.num = classifyJSONInteger(p.input[start:p.pos])
	}
	return nil
}

// classifyJSONInteger returns the smallest kind that holds a well-formed integer, and the integer's
// value. The value of a jsonBigInt is reported as 0.
func classifyJSONInteger(text string) (jsonKind, int64) {
	value, err := strconv.ParseInt(text, 10, 64)
	switch {
	case err != nil:
		return jsonBigInt, 0
	case value < math.MinInt32 || value > math.MaxInt32:
		return jsonLong, value
	}
	return jsonInt, value
}

// skipDigits consumes a run of digits and returns its length.
func (p *jsonParser) skipDigits() int {
	start := p.pos
	for isASCIIDigit(p.peek()) {
		p.pos++
	}
	return p.pos - start
}
