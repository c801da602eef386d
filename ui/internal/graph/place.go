package graph

import "slices"

// The glyphs with which a drawing reserves cells for text.
const (
	countsGlyph = "#"
	notesGlyph  = "?"
)

// A Block is a rectangle of cells in a Picture.
type Block struct{ X, Y, W, H int }

// A Side says where a Place lies, as seen from its edge.
type Side uint8

const (
	InLine Side = iota // it interrupts a horizontal part of the edge
	ToTheLeft
	ToTheRight
)

// A Place is the block that is reserved for the counts of an edge. If it has two rows, one is for
// the transitions that succeeded, and the other for those that failed.
type Place struct {
	Block
	Side      Side
	CountsRow int // the row for the successful transitions
}

// FailuresRow returns the row for the failed transitions, which is CountsRow if there is no other.
func (p Place) FailuresRow() int {
	if p.CountsRow == p.Y {
		return p.Y + p.H - 1
	}
	return p.Y
}

// takeBlocks finds the blocks of a glyph, and replaces them with the line or the blanks that they cover.
func (p *Picture) takeBlocks(glyph string) []Block {
	var blocks []Block
	for y, row := range p.Rows {
		for x := range row {
			if row[x] == glyph {
				block := p.measureBlock(Point{x, y})
				p.uncover(block)
				blocks = append(blocks, block)
			}
		}
	}
	return blocks
}

// measureBlock returns the block of equal glyphs that has the given top left corner.
func (p *Picture) measureBlock(corner Point) Block {
	glyph := p.At(corner)
	block := Block{X: corner.X, Y: corner.Y}
	for p.At(Point{corner.X + block.W, corner.Y}) == glyph {
		block.W++
	}

	// A block that is wide enough for both counts has one row. What lies below it is another block.
	const maxTwoRowWidth = 5
	block.H = 1
	if block.W <= maxTwoRowWidth && p.At(corner.plus(down)) == glyph {
		block.H = 2
	}
	return block
}

// uncover restores the cells of a block: a line where one leads into the block, and blanks elsewhere.
func (p *Picture) uncover(block Block) {
	for y := block.Y; y < block.Y+block.H; y++ {
		glyph := " "
		if _, leadsIn := exits[p.At(Point{block.X - 1, y})][left]; leadsIn {
			glyph = "─"
		}
		for x := block.X; x < block.X+block.W; x++ {
			p.Rows[y][x] = glyph
		}
	}
}

// assignPlace gives a block to the edge that runs through it, or else to the one that passes beside it.
func (p *Picture) assignPlace(block Block) {
	const distance = 2 // a blank separates the block from an edge beside it
	columns := [...]int{
		InLine:     block.X,
		ToTheLeft:  block.X + block.W - 1 + distance,
		ToTheRight: block.X - distance,
	}

	for side, x := range columns {
		for y := block.Y; y < block.Y+block.H; y++ {
			if edge, found := p.edgeAt(Point{x, y}); found {
				p.Places[edge] = Place{Block: block, Side: Side(side), CountsRow: y}
				return
			}
		}
	}
}

// edgeAt returns the edge to which a cell belongs.
func (p *Picture) edgeAt(cell Point) (Edge, bool) {
	for edge, path := range p.Edges {
		if slices.Contains(path, cell) {
			return edge, true
		}
	}
	return Edge{}, false
}
