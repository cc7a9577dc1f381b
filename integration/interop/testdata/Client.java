import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.Predicate;
import javax.print.DocFlavor;
import javax.print.PrintService;
import javax.print.PrintServiceLookup;
import javax.print.SimpleDoc;
import javax.print.attribute.Attribute;
import javax.print.attribute.HashPrintRequestAttributeSet;
import javax.print.attribute.standard.Copies;
import javax.print.attribute.standard.Media;
import javax.print.attribute.standard.MediaSize;
import javax.print.attribute.standard.MediaSizeName;
import javax.print.attribute.standard.MediaTray;
import javax.print.attribute.standard.Sides;

/**
 * Prints with javax.print, and chooses only among what the printer offers.
 *
 * <p>Usage: java Client list | print PRINTER FILE NAME=VALUE...
 */
public class Client {
    private static final DocFlavor PDF = DocFlavor.BYTE_ARRAY.PDF;

    public static void main(String[] args) throws Exception {
        PrintService[] printers = PrintServiceLookup.lookupPrintServices(PDF, null);
        if (args[0].equals("list")) {
            for (PrintService printer : printers) {
                MediaSize size = MediaSize.getMediaSizeForName((MediaSizeName) printer.getDefaultAttributeValue(Media.class));
                System.out.printf("%s %.0fx%.0f%n", printer.getName(), size.getX(MediaSize.MM), size.getY(MediaSize.MM));
            }
            return;
        }
        PrintService printer = choose(printers, args[1], p -> p.getName().equals(args[1]));
        var attributes = new HashPrintRequestAttributeSet();
        for (String option : Arrays.copyOfRange(args, 3, args.length)) {
            attributes.add(attribute(printer, option.split("=")[0], option.split("=")[1]));
        }
        printer.createPrintJob().print(new SimpleDoc(Files.readAllBytes(Path.of(args[2])), PDF, null), attributes);
    }

    private static Attribute attribute(PrintService printer, String name, String value) {
        return switch (name) {
            case "copies" -> new Copies(Integer.parseInt(value));
            case "sides" -> choose(offers(printer, Sides.class), value, s -> s.toString().equals(value));
            case "media" -> choose(offers(printer, Media.class), value, m -> value.replace('_', '-').startsWith(m + "-"));
            case "media-source" -> choose(offers(printer, Media.class), value, m -> m instanceof MediaTray && letters(m).equals(letters(value)));
            default -> throw new IllegalArgumentException(name);
        };
    }

    private static Attribute[] offers(PrintService printer, Class<? extends Attribute> category) {
        return (Attribute[]) printer.getSupportedAttributeValues(category, PDF, null);
    }

    private static <T> T choose(T[] all, String name, Predicate<T> wanted) {
        return Arrays.stream(all).filter(wanted).findFirst()
            .orElseThrow(() -> new IllegalArgumentException(name + " is not among " + Arrays.toString(all)));
    }

    /** Returns the same for "Tray 3" and "tray-3". */
    private static String letters(Object name) {
        return name.toString().toLowerCase().replaceAll("[ -]", "");
    }
}
