#!/usr/bin/env python3
"""Builds the fonts in this folder from the Liberation fonts of Debian 12.

    apt-get install python3-fonttools zstd && ./build.py

Each gets the name under which PDFium looks for a standard font, and loses its hinting.
"""

import os
import subprocess
import tempfile

from fontTools import agl, subset
from fontTools.ttLib import TTFont
from fontTools.ttLib.standardGlyphOrder import standardGlyphOrder

FAMILIES = {"Sans": "Arial", "Serif": "Times New Roman", "Mono": "Courier New"}
STYLES = ["Regular", "Bold", "Italic", "BoldItalic"]


def reorder(font):
    """Numbers the Western glyphs as the replaced fonts do: some PDFs have nothing but these numbers."""
    font.ensureDecompiled()
    order, cmap = font.getGlyphOrder(), font.getBestCmap()
    others = {"currency": "€"}  # it has taken that place
    names = [name for name in standardGlyphOrder[3:] if name not in ("nonbreakingspace", "apple")]
    first = order[:3] + [cmap[ord(others.get(name) or agl.toUnicode(name))] for name in names]
    assert len(set(first)) == 256
    font.setGlyphOrder(first + [name for name in order if name not in first])


def build(source, family, target):
    font = TTFont(source, recalcTimestamp=False)
    first = font.getGlyphOrder()[:3]
    # The glyph for missing letters is blank: that is how they are found.
    options = subset.Options(hinting=False, name_IDs=[0, 2], notdef_outline=False)
    options.drop_tables += ["FFTM", "GDEF", "GPOS", "GSUB", "kern"]
    subsetter = subset.Subsetter(options)
    subsetter.populate(unicodes=font.getBestCmap(), glyphs=first)
    subsetter.subset(font)
    reorder(font)
    for number, name in (1, family), (2, font["name"].getDebugName(2)):
        font["name"].setName(name, number, 1, 0, 0)
    font.save(target)


def main():
    os.chdir(os.path.dirname(os.path.abspath(__file__)))
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run("apt-get download fonts-liberation2=2.1.5-1 && dpkg -x *.deb .", shell=True, cwd=folder, check=True)
        for kind, family in FAMILIES.items():
            for style in STYLES:
                build(f"{folder}/usr/share/fonts/truetype/liberation2/Liberation{kind}-{style}.ttf", family, f"{folder}/font")
                subprocess.run(["zstd", "-q", "-f", "-19", f"{folder}/font", "-o", f"{kind}-{style}.ttf.zst"], check=True)


main()
