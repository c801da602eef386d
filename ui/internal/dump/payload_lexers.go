package dump

import "github.com/alecthomas/chroma/v3"

// These lexers highlight JSON and hex dumps. chroma has its own for both, but importing its lexers
// package would load the headers of about 300 lexers at the start of every command. The rules below
// aren't compiled until they are first used.
var (
	JSONLexer = chroma.MustNewLexer(&chroma.Config{Name: "JSON"}, jsonRules)
	hexLexer  = chroma.MustNewLexer(&chroma.Config{Name: "Hexdump"}, hexRules)
)

// jsonRules keeps track of the enclosing objects and lists on chroma's state stack, so that a token
// in the wrong place is highlighted as an error.
func jsonRules() chroma.Rules {
	const quotedString = `"(\\.|[^"\\])*"`
	whitespace := chroma.Rule{Pattern: `\s+`, Type: chroma.Text}
	punctuation := func(pattern string, changeState chroma.Mutator) chroma.Rule {
		return chroma.Rule{Pattern: pattern, Type: chroma.Punctuation, Mutator: changeState}
	}

	return chroma.Rules{
		// Any value.
		"root": {
			whitespace,
			{Pattern: `(true|false|null)\b`, Type: chroma.Keyword},
			{Pattern: `-?(0|[1-9]\d*)(\.\d+)?([eE][+-]?\d+)?`, Type: chroma.LiteralNumber},
			{Pattern: quotedString, Type: chroma.LiteralString},
			punctuation(`\{`, chroma.Push("object")),
			punctuation(`\[`, chroma.Push("list")),
		},
		// Inside an object, before a key.
		"object": {
			whitespace,
			{Pattern: quotedString, Type: chroma.NameTag, Mutator: chroma.Push("field")},
			punctuation(`\}`, chroma.Pop(1)),
		},
		// Inside an object, after a key.
		"field": {
			chroma.Include("root"),
			punctuation(`:`, nil),
			punctuation(`,`, chroma.Pop(1)),
			punctuation(`\}`, chroma.Pop(2)), // ends both the field and the object
		},
		"list": {
			chroma.Include("root"),
			punctuation(`,`, nil),
			punctuation(`\]`, chroma.Pop(1)),
		},
	}
}

// hexRules matches the output of hex.Dump, whose lines have an offset, the bytes in hexadecimal,
// and the same bytes as text between bars.
func hexRules() chroma.Rules {
	textBetweenBars := chroma.ByGroups(chroma.Punctuation, chroma.LiteralString, chroma.Punctuation)
	return chroma.Rules{
		"root": {
			{Pattern: `^[0-9a-f]+`, Type: chroma.NameLabel},
			{Pattern: `[0-9a-f]{2}`, Type: chroma.LiteralNumber},
			{Pattern: `(\|)(.+)(\|)$`, Type: textBetweenBars},
			{Pattern: `\s+`, Type: chroma.Text},
		},
	}
}
