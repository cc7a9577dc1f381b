"""Opens GTK's print dialog with some settings, presses Print, and draws two pages with a bar each.

Usage: dialog.py print PRINTER FILE NAME=VALUE...; the file is not read.
"""

import sys

import gi

gi.require_version("Gtk", "3.0")
from gi.repository import GLib, Gtk

printer, _, *options = sys.argv[2:]
options = dict(option.split("=") for option in options)

settings = Gtk.PrintSettings()
settings.set_printer(printer)
settings.set_n_copies(int(options.get("copies", 1)))
settings.set_collate(True)
if "sides" in options:
    settings.set_duplex(Gtk.PrintDuplex.HORIZONTAL)
if "media-source" in options:
    settings.set_default_source(options["media-source"].replace("tray-", "Tray"))
operation = Gtk.PrintOperation(n_pages=2, unit=Gtk.Unit.MM, embed_page_setup=True, print_settings=settings)
if "media" in options:
    setup = Gtk.PageSetup()
    setup.set_paper_size(Gtk.PaperSize.new(options["media"].rpartition("_")[0]))
    operation.set_default_page_setup(setup)


def draw(_, context, page):
    cairo = context.get_cairo_context()
    cairo.rectangle(10, 10, (60, 40)[page], 20)
    cairo.fill()


def press_print():
    for dialog in Gtk.Window.list_toplevels():
        if dialog.__gtype__.name == "GtkPrintUnixDialog":
            selected = dialog.get_property("selected-printer")
            known = selected and selected.get_property("name") == printer
            if known and dialog.get_widget_for_response(Gtk.ResponseType.OK).is_sensitive():
                dialog.response(Gtk.ResponseType.OK)
                return GLib.SOURCE_REMOVE
    return GLib.SOURCE_CONTINUE


operation.connect("draw-page", draw)
GLib.timeout_add(50, press_print)
if operation.run(Gtk.PrintOperationAction.PRINT_DIALOG, None) != Gtk.PrintOperationResult.APPLY:
    sys.exit("nothing was printed")
