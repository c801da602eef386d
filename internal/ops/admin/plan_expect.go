package admin

import (
	"fmt"

	"kstate/model"
	"kstate/model/command"
)

// maxExpectLines limits the length of Plan.Expect.
const maxExpectLines = 1000

// expect adds a line to the plan's expected results.
func (p *Plan) expect(format string, args ...any) {
	p.addExpectation(command.Expectation{Text: fmt.Sprintf(format, args...)})
}

// expectFor adds the expected result for one partition.
func (p *Plan) expectFor(tp model.TopicPartition, format string, args ...any) {
	p.addExpectation(command.ExpectationFor(tp, fmt.Sprintf(format, args...)))
}

// addExpectation adds e unless the list is full. Past the limit, a last line says that there are more.
func (p *Plan) addExpectation(e command.Expectation) {
	if len(p.Expect) < maxExpectLines {
		p.Expect = append(p.Expect, e)
	} else if len(p.Expect) == maxExpectLines {
		p.Expect = append(p.Expect, command.Expectation{Kind: command.OmittedExpectation, Text: "and more"})
	}
}
