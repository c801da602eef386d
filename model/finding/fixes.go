package finding

import (
	"bytes"
	"encoding/json"
)

// A finding or cause has one list of remedies. This file selects its fixes, which are the remedies that
// JSON shows in the field "fix".

// Remedies lists a finding's remedies, best first. Its JSON form is the result of Fixes.
type Remedies []Remedy

// Fixes returns the remedies that worked in a simulation, followed by the others that count as a fix.
func (list Remedies) Fixes() []Remedy {
	var simulated, others []Remedy
	for i := range list {
		switch r := &list[i]; {
		case r.Simulated:
			simulated = append(simulated, *r)
		case r.CountsAsFix:
			others = append(others, *r)
		}
	}
	return append(simulated, others...)
}

// IsZero makes JSON omit a list that has no fixes.
func (list Remedies) IsZero() bool { return list.Fixes() == nil }

// MarshalJSON implements json.Marshaler.
func (list Remedies) MarshalJSON() ([]byte, error) { return marshalUnescaped(list.Fixes()) }

// UnmarshalJSON implements json.Unmarshaler. Every remedy that it reads counts as a fix.
func (list *Remedies) UnmarshalJSON(data []byte) error {
	var fixes []Remedy
	if err := json.Unmarshal(data, &fixes); err != nil {
		return err
	}

	for i := range fixes {
		fixes[i].CountsAsFix = true
	}
	*list = fixes
	return nil
}

// SimulatedFixes returns the cause's remedies that worked in a simulation.
func (c Cause) SimulatedFixes() (fixes []Remedy) {
	for i := range c.Remedies {
		if c.Remedies[i].Simulated {
			fixes = append(fixes, c.Remedies[i])
		}
	}
	return fixes
}

// MarshalJSON implements json.Marshaler. It derives two fields from c.Remedies: "resumes" has the
// text of each remedy, and "fix" has the Fixes in full.
func (c Cause) MarshalJSON() ([]byte, error) {
	texts := []string{}
	for i := range c.Remedies {
		texts = append(texts, c.Remedies[i].Do)
	}

	type plainCause Cause // lacks this method
	return marshalUnescaped(struct {
		plainCause
		Resumes []string `json:"resumes"`
		Fix     []Remedy `json:"fix"`
	}{plainCause(c), texts, c.SimulatedFixes()})
}

// marshalUnescaped is like json.Marshal, but leaves it to the outer encoder whether to escape <, > and &.
func marshalUnescaped(v any) ([]byte, error) {
	var buf bytes.Buffer
	encoder := json.NewEncoder(&buf)
	encoder.SetEscapeHTML(false)
	err := encoder.Encode(v)
	return buf.Bytes(), err
}
