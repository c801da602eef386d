package znode

import "math"

// A byteScanner is the fast path for decoding the most numerous znodes: partition states, topics and
// configs. It reads only the simple, compact JSON that Kafka itself writes, and builds no tree. On
// any other input, it sets its failed field, and its results are meaningless from then on. The
// caller then falls back to the full parser, parseJSON.
type byteScanner struct {
	data   []byte
	pos    int // offset in data of the next byte
	failed bool
}

// accept consumes the next byte if it is c, and reports whether it did.
func (s *byteScanner) accept(c byte) bool {
	if s.pos < len(s.data) && s.data[s.pos] == c {
		s.pos++
		return true
	}
	return false
}

// expect consumes the next byte if it is c, and fails otherwise.
func (s *byteScanner) expect(c byte) {
	if !s.accept(c) {
		s.failed = true
	}
}

// plainString reads a string of printable ASCII without escapes. The result is a slice of s.data
// that excludes the quotes.
func (s *byteScanner) plainString() []byte {
	s.expect('"')
	start := s.pos
	for s.pos < len(s.data) {
		switch c := s.data[s.pos]; {
		case c == '"':
			s.pos++
			return s.data[start : s.pos-1]
		case c < ' ' || c > '~' || c == '\\':
			s.failed = true
			return nil
		}
		s.pos++
	}

	// The closing quote is missing.
	s.failed = true
	return nil
}

// maxInt32Digits is the number of digits in the longest int32.
const maxInt32Digits = 10

// int32 reads an integer that fits in 32 bits and has no leading zeros.
func (s *byteScanner) int32() int32 {
	negative := s.accept('-')

	// Read at most one digit too many. That is enough to fail the range check, and n can't overflow.
	start := s.pos
	var n int64
	for s.pos < len(s.data) && s.pos-start <= maxInt32Digits && isASCIIDigit(s.data[s.pos]) {
		n = n*10 + int64(s.data[s.pos]-'0')
		s.pos++
	}
	if negative {
		n = -n
	}

	digits := s.pos - start
	hasLeadingZero := digits > 1 && s.data[start] == '0'
	if digits == 0 || hasLeadingZero || n < math.MinInt32 || n > math.MaxInt32 {
		s.failed = true
	}
	return int32(n)
}

// appendInt32s reads an array of integers, appends them to list and returns the extended list.
func (s *byteScanner) appendInt32s(list []int32) []int32 {
	s.expect('[')
	if s.accept(']') {
		return list
	}

	if list == nil {
		list = make([]int32, 0, 4) // enough for a typical ISR
	}
	for !s.failed {
		list = append(list, s.int32())
		if s.accept(']') {
			break
		}
		s.expect(',')
	}
	return list
}
