package pictures

import (
	"bytes"
	"cmp"
	"errors"
	"image"
	"image/color"
	"image/gif"
	"maps"
	"slices"
)

const (
	delay = 20  // hundredths of a second between two frames
	hold  = 250 // the same after the last frame
)

// animate returns an animated GIF. All frames must have the same size.
func animate(frames []image.Image) ([]byte, error) {
	if len(frames) == 0 {
		return nil, errors.New("no frames")
	}
	colours := newColours(frames)
	var g gif.GIF
	var before *image.Paletted
	for _, frame := range frames {
		whole := colours.paint(frame)
		g.Image = append(g.Image, difference(before, whole))
		g.Delay = append(g.Delay, delay)
		g.Disposal = append(g.Disposal, gif.DisposalNone)
		before = whole
	}
	g.Delay[len(g.Delay)-1] = hold
	var out bytes.Buffer
	err := gif.EncodeAll(&out, &g)
	return out.Bytes(), err
}

// colours holds the most frequent colours of some frames. All others are replaced by the
// nearest of them.
type colours struct {
	palette color.Palette
	index   map[color.RGBA]uint8
}

func newColours(frames []image.Image) *colours {
	counts := map[color.RGBA]int{}
	for _, f := range frames {
		each(f, func(_ image.Point, c color.RGBA) { counts[c]++ })
	}
	often := slices.SortedFunc(maps.Keys(counts), func(a, b color.RGBA) int {
		return cmp.Or(cmp.Compare(counts[b], counts[a]), cmp.Compare(a.R, b.R), cmp.Compare(a.G, b.G), cmp.Compare(a.B, b.B))
	})
	k := &colours{color.Palette{color.RGBA{}}, map[color.RGBA]uint8{}}
	// Distinct colours come first. Otherwise shades of the background would leave no room for a small sign's colour.
	for _, apart := range []int{distinct, 1} {
		for _, c := range often {
			near := func(p color.Color) bool { return distance(p.(color.RGBA), c) < apart }
			if len(k.palette) < 256 && !slices.ContainsFunc(k.palette[1:], near) {
				k.index[c] = uint8(len(k.palette)) //nolint:gosec // it is below 256
				k.palette = append(k.palette, c)
			}
		}
	}
	return k
}

// distinct is the distance from which two colours look different.
const distinct = 8

// distance returns the largest difference in red, green or blue.
func distance(a, b color.RGBA) int {
	apart := func(x, y uint8) int { return int(max(x, y) - min(x, y)) }
	return max(apart(a.R, b.R), apart(a.G, b.G), apart(a.B, b.B))
}

func (k *colours) paint(frame image.Image) *image.Paletted {
	painted := image.NewPaletted(frame.Bounds(), k.palette)
	each(frame, func(at image.Point, c color.RGBA) {
		i, known := k.index[c]
		if !known {
			i = uint8(1 + k.palette[1:].Index(c)) //nolint:gosec // a palette has 256 entries
			k.index[c] = i
		}
		painted.SetColorIndex(at.X, at.Y, i)
	})
	return painted
}

func each(frame image.Image, do func(image.Point, color.RGBA)) {
	b := frame.Bounds()
	for y := b.Min.Y; y < b.Max.Y; y++ {
		for x := b.Min.X; x < b.Max.X; x++ {
			do(image.Pt(x, y), color.RGBAModel.Convert(frame.At(x, y)).(color.RGBA))
		}
	}
}

// difference returns the part of a frame that differs from the previous one. Unchanged pixels
// in it are transparent.
func difference(before, now *image.Paletted) *image.Paletted {
	if before == nil {
		return now
	}
	changed := image.Rectangle{}
	diff := image.NewPaletted(now.Bounds(), now.Palette) // index 0 is transparent
	each(now, func(at image.Point, _ color.RGBA) {
		if i := now.ColorIndexAt(at.X, at.Y); i != before.ColorIndexAt(at.X, at.Y) {
			changed = changed.Union(image.Rect(at.X, at.Y, at.X+1, at.Y+1))
			diff.SetColorIndex(at.X, at.Y, i)
		}
	})
	if changed.Empty() {
		changed = image.Rect(0, 0, 1, 1) // a frame must have a pixel
	}
	return diff.SubImage(changed).(*image.Paletted)
}
