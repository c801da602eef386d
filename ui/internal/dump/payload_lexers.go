package dump

import "github.com/alecthomas/chroma/v2"

// chroma has lexers for both, but importing one reads the heads of all its 300, at the start of every
// command. These are compiled when they are first used.
var (
	JSONLexer = chroma.MustNewLexer(&chroma.Config{Name: "JSON"}, jsonRules)
	hexLexer  = chroma.MustNewLexer(&chroma.Config{Name: "Hexdump"}, hexRules)
)

// jsonRules follow the structure, so that what does not belong where it is shows as an error.
func jsonRules() chroma.Rules {
	const text = `"(\\.|[^"\\])*"`
	space := chroma.Rule{Pattern: `\s+`, Type: chroma.Text}
	sign := func(pattern string, next chroma.Mutator) chroma.Rule {
		return chroma.Rule{Pattern: pattern, Type: chroma.Punctuation, Mutator: next}
	}
	return chroma.Rules{
		"root": {
			space,
			{Pattern: `(true|false|null)\b`, Type: chroma.Keyword},
			{Pattern: `-?(0|[1-9]\d*)(\.\d+)?([eE][+-]?\d+)?`, Type: chroma.LiteralNumber},
			{Pattern: text, Type: chroma.LiteralString},
			sign(`\{`, chroma.Push("object")),
			sign(`\[`, chroma.Push("list")),
		},
		"object": {space, {Pattern: text, Type: chroma.NameTag, Mutator: chroma.Push("field")}, sign(`\}`, chroma.Pop(1))},
		"field":  {chroma.Include("root"), sign(`:`, nil), sign(`,`, chroma.Pop(1)), sign(`\}`, chroma.Pop(2))},
		"list":   {chroma.Include("root"), sign(`,`, nil), sign(`\]`, chroma.Pop(1))},
	}
}

// hexRules are for the lines of hex.Dump.
func hexRules() chroma.Rules {
	return chroma.Rules{
		"root": {
			{Pattern: `^[0-9a-f]+`, Type: chroma.NameLabel},
			{Pattern: `[0-9a-f]{2}`, Type: chroma.LiteralNumber},
			{Pattern: `(\|)(.+)(\|)$`, Type: chroma.ByGroups(chroma.Punctuation, chroma.LiteralString, chroma.Punctuation)},
			{Pattern: `\s+`, Type: chroma.Text},
		},
	}
}
